-- {"kind": "counter", "name": "counter", "fence": <now+0>110284, "has_floor": true}
-- {"kind": "lock", "name": "held", "token": "cfb41593b2ce7e3b7a56d385bd4ea8f2", "fence": <now+0>180660, "holder": {"note": "the note", "value": "the value"}}
-- {"kind": "detached", "name": "detached", "token": "7260fa29a0b691eb676c5bc1278580c2"}
-- {"kind": "shares", "name": "readers", "options": ["--shared"], "tokens": ["798222186f8a05870f2530c58f3b168c", "ecfac31aff94f581d82195b20ac9f40d"]}
-- {"kind": "shares", "name": "permits", "options": ["--permits", "2"], "tokens": ["bf4917561063f1d0cda690c87303e92b", "5a43b30aecdb7dfe40fd6dac90c6b55b"]}
-- {"kind": "adopted", "name": "adopted", "token": "26d12916fa1f230b808c45f94b72fe42"}
-- {"kind": "agent_lease", "name": "leased", "token": "c3c29f8ae015746f2a2d7f2fe76f95d0"}
-- {"kind": "string", "name": "string"}
-- {"kind": "hash", "name": "hash"}
-- {"kind": "sorted_set", "name": "sorted_set"}
-- {"kind": "incr", "name": "incr", "fence": <now+0>716357, "has_marker": true}
-- {"kind": "ticket", "name": "resumed", "token": "c7f62360294fd6f50fa6d42e48ec40f3", "ticket": "0.c7f62360294fd6f50fa6d42e48ec40f3.6d98ea1c07101d80"}
CREATE TABLE redlock_locks (name BLOB NOT NULL PRIMARY KEY, version INTEGER NOT NULL, owner TEXT, expires INTEGER, fence INTEGER NOT NULL, more TEXT, used INTEGER NOT NULL) WITHOUT ROWID;
CREATE TABLE redlock_notes (token TEXT NOT NULL PRIMARY KEY, text TEXT NOT NULL, expires INTEGER NOT NULL) WITHOUT ROWID;
CREATE TABLE redlock_node (id INTEGER PRIMARY KEY CHECK (id = 1), server TEXT NOT NULL, epoch TEXT NOT NULL, mark TEXT, settles INTEGER);
INSERT INTO "redlock_locks" VALUES(CAST('lock:adopted' AS BLOB),<now+0>571696,'26d12916fa1f230b808c45f94b72fe42',<now+540>648,0,NULL,<now+0>649);
INSERT INTO "redlock_locks" VALUES(CAST('lock:counter' AS BLOB),<now+0>116149,NULL,0,<now+0>110284,NULL,<now+0>157);
INSERT INTO "redlock_locks" VALUES(CAST('lock:detached' AS BLOB),<now+0>225588,'7260fa29a0b691eb676c5bc1278580c2',<now+540>225,0,NULL,<now+0>225);
INSERT INTO "redlock_locks" VALUES(CAST('lock:hash' AS BLOB),<now+0>714981,'09f60a98c3623d6beb76b419a5cc3ac7',<now+546>222,0,NULL,<now+0>715);
INSERT INTO "redlock_locks" VALUES(CAST('lock:held' AS BLOB),<now+0>183907,'cfb41593b2ce7e3b7a56d385bd4ea8f2',<now+540>183,<now+0>180660,NULL,<now+0>183);
INSERT INTO "redlock_locks" VALUES(CAST('lock:incr' AS BLOB),<now+0>716473,NULL,0,<now+0>716357,NULL,<now+0>720);
INSERT INTO "redlock_locks" VALUES(CAST('lock:leased' AS BLOB),<now+0>705787,'c3c29f8ae015746f2a2d7f2fe76f95d0',<now+540>705,0,NULL,<now+0>705);
INSERT INTO "redlock_locks" VALUES(CAST('lock:permits' AS BLOB),<now+0>449030,NULL,<now+540>519,0,'1'||char(10)||'permit 2 bf4917561063f1d0cda690c87303e92b <now+540>448'||char(10)||'permit 1 5a43b30aecdb7dfe40fd6dac90c6b55b <now+540>519'||char(10)||'',<now+0>519);
INSERT INTO "redlock_locks" VALUES(CAST('lock:readers' AS BLOB),<now+0>276840,NULL,<now+540>373,0,'1'||char(10)||'reader 798222186f8a05870f2530c58f3b168c <now+540>276'||char(10)||'reader ecfac31aff94f581d82195b20ac9f40d <now+540>373'||char(10)||'',<now+0>375);
INSERT INTO "redlock_locks" VALUES(CAST('lock:resumed' AS BLOB),<now+0>721391,'c7f62360294fd6f50fa6d42e48ec40f3',<now+540>721,0,NULL,<now+0>721);
INSERT INTO "redlock_locks" VALUES(CAST('lock:sorted_set' AS BLOB),<now+0>715791,'af36f493e59ec8e44616f9ec7533941b',<now+546>222,0,NULL,<now+0>715);
INSERT INTO "redlock_locks" VALUES(CAST('lock:string' AS BLOB),<now+0>708478,'4c893a903eff0ccdaa04886caea04e71',<now+546>215,0,NULL,<now+0>708);
INSERT INTO "redlock_locks" VALUES(CAST('redlock:adoption:1135764005678756393' AS BLOB),<now+0>646137,'53ec26004bc062ab8bcb52e800c0096d',<now+1146>650,0,NULL,<now+0>648);
INSERT INTO "redlock_node" VALUES(1,'8191e5e2dd19114950ddd577f34dcd98','0000000000000012','1 <server> cbf29ce48422232584222325cbf29ce4 1 600000 default',NULL);
INSERT INTO "redlock_notes" VALUES('09f60a98c3623d6beb76b419a5cc3ac7','holder1'||char(10)||'<now+0>714'||char(10)||'0'||char(10)||'vm/127.0.0.1:46540'||char(10)||''||char(10)||''||char(10)||'017265646c6f636b3a68323a6d65313a32',<now+606>717);
INSERT INTO "redlock_notes" VALUES('26d12916fa1f230b808c45f94b72fe42','holder1'||char(10)||'<now+0>575'||char(10)||'27943'||char(10)||'vm'||char(10)||'python3'||char(10)||'',<now+540>576);
INSERT INTO "redlock_notes" VALUES('4c893a903eff0ccdaa04886caea04e71','holder1'||char(10)||'<now+0>708'||char(10)||'0'||char(10)||'vm/127.0.0.1:46540'||char(10)||''||char(10)||''||char(10)||'6d65',<now+606>710);
INSERT INTO "redlock_notes" VALUES('5a43b30aecdb7dfe40fd6dac90c6b55b','holder1'||char(10)||'<now+0>526'||char(10)||'27943'||char(10)||'vm'||char(10)||'python3'||char(10)||'holder 1',<now+540>526);
INSERT INTO "redlock_notes" VALUES('7260fa29a0b691eb676c5bc1278580c2','holder1'||char(10)||'<now+0>234'||char(10)||'27943'||char(10)||'vm'||char(10)||'python3'||char(10)||'',<now+540>235);
INSERT INTO "redlock_notes" VALUES('798222186f8a05870f2530c58f3b168c','holder1'||char(10)||'<now+0>282'||char(10)||'27943'||char(10)||'vm'||char(10)||'python3'||char(10)||'holder 0',<now+540>282);
INSERT INTO "redlock_notes" VALUES('af36f493e59ec8e44616f9ec7533941b','holder1'||char(10)||'<now+0>715'||char(10)||'0'||char(10)||'vm/127.0.0.1:46540'||char(10)||''||char(10)||''||char(10)||'017265646c6f636b3a7a323a6d65313a37',<now+606>717);
INSERT INTO "redlock_notes" VALUES('bf4917561063f1d0cda690c87303e92b','holder1'||char(10)||'<now+0>456'||char(10)||'27943'||char(10)||'vm'||char(10)||'python3'||char(10)||'holder 0',<now+540>456);
INSERT INTO "redlock_notes" VALUES('c3c29f8ae015746f2a2d7f2fe76f95d0','holder1'||char(10)||'<now+0>705'||char(10)||'0'||char(10)||'vm/127.0.0.1:46540'||char(10)||''||char(10)||'',<now+540>706);
INSERT INTO "redlock_notes" VALUES('c7f62360294fd6f50fa6d42e48ec40f3','holder1'||char(10)||'<now+0>721'||char(10)||'0'||char(10)||'vm/127.0.0.1:46540'||char(10)||''||char(10)||'',<now+540>721);
INSERT INTO "redlock_notes" VALUES('cfb41593b2ce7e3b7a56d385bd4ea8f2','holder1'||char(10)||'<now+0>186'||char(10)||'27943'||char(10)||'vm'||char(10)||'python3'||char(10)||'the note'||char(10)||'7468652076616c7565'||char(10)||'<now+0>180660',<now+1080>186);
INSERT INTO "redlock_notes" VALUES('counter1:6328086371769135258','1',<now+86400>720);
INSERT INTO "redlock_notes" VALUES('ecfac31aff94f581d82195b20ac9f40d','holder1'||char(10)||'<now+0>384'||char(10)||'27943'||char(10)||'vm'||char(10)||'python3'||char(10)||'holder 1',<now+540>385);
INSERT INTO "redlock_notes" VALUES('schema1','3 1792180863552785680',4611686018427387904);
INSERT INTO "redlock_notes" VALUES('value1:09f60a98c3623d6beb76b419a5cc3ac7','<hex:000000000000000000000000000000<now+546>2220000000000000000000000000000000000000001s 0 5507 <now+0>714 1 14265542524281028610%0A%01redlock%3Ah2%3Ame1%3A2>',<now+606>717);
INSERT INTO "redlock_notes" VALUES('value1:4c893a903eff0ccdaa04886caea04e71','<hex:000000000000000000000000000000<now+546>2150000000000000000000000000000000000000001s 0 5507 <now+0>708 1 14265542524281028609%0Ame>',<now+606>710);
INSERT INTO "redlock_notes" VALUES('value1:af36f493e59ec8e44616f9ec7533941b','<hex:000000000000000000000000000000<now+546>2220000000000000000000000000000000000000001s 0 5507 <now+0>715 1 14265542524281028611%0A%01redlock%3Az2%3Ame1%3A7>',<now+606>717);
