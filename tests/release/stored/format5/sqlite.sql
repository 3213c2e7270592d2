-- {"kind": "counter", "name": "counter", "fence": <now-2>961190, "has_floor": false}
-- {"kind": "lock", "name": "held", "token": "830e74a42a696d64e0f1800ee172ac4d", "fence": <now-1>119903, "holder": {"note": "the note"}}
-- {"kind": "detached", "name": "detached", "token": "a0a09b0c19e6549dc19a06c834615f5e"}
-- {"kind": "shares", "name": "readers", "options": ["--shared"], "tokens": ["08def146727926410a1617302f104ec9", "f823ef281c78fc88e194b46d4be8f072"]}
-- {"kind": "shares", "name": "permits", "options": ["--permits", "2"], "tokens": ["d71bad298c7963eb96f9a0ad23e93329", "589945025d5b6c90e825b9551c7e3d7d"]}
-- {"kind": "agent_lease", "name": "leased", "token": "33f037fd4d924b9ac4bcb75845fdaeb1"}
-- {"kind": "string", "name": "string"}
-- {"kind": "hash", "name": "hash"}
-- {"kind": "sorted_set", "name": "sorted_set"}
-- {"kind": "long", "name": "one-hour", "expires": true}
-- {"kind": "long", "name": "no-expiry", "expires": false}
-- {"kind": "incr", "name": "incr", "fence": <now+0>061346, "has_marker": true}
CREATE TABLE redlock_locks (name BLOB NOT NULL PRIMARY KEY, version INTEGER NOT NULL, owner TEXT, expires INTEGER, fence INTEGER NOT NULL, more TEXT, used INTEGER NOT NULL) WITHOUT ROWID;
CREATE TABLE redlock_notes (token TEXT NOT NULL PRIMARY KEY, text TEXT NOT NULL, expires INTEGER NOT NULL) WITHOUT ROWID;
CREATE TABLE redlock_node (id INTEGER PRIMARY KEY CHECK (id = 1), server TEXT NOT NULL, epoch TEXT NOT NULL, mark TEXT, settles INTEGER);
INSERT INTO "redlock_locks" VALUES(CAST('lock:counter' AS BLOB),<now-2>961813,NULL,0,<now-2>961190,NULL,<now-1>052);
INSERT INTO "redlock_locks" VALUES(CAST('lock:detached' AS BLOB),<now-1>213723,'a0a09b0c19e6549dc19a06c834615f5e',<now+539>213,0,NULL,<now-1>213);
INSERT INTO "redlock_locks" VALUES(CAST('lock:hash' AS BLOB),<now+0>039976,'901181b1fd56ef2091253e9841614fde',<now+545>547,0,NULL,<now+0>043);
INSERT INTO "redlock_locks" VALUES(CAST('lock:held' AS BLOB),<now-1>128765,'830e74a42a696d64e0f1800ee172ac4d',<now+539>128,<now-1>119903,NULL,<now-1>128);
INSERT INTO "redlock_locks" VALUES(CAST('lock:incr' AS BLOB),<now+0>067881,NULL,0,<now+0>061346,NULL,<now+0>070);
INSERT INTO "redlock_locks" VALUES(CAST('lock:leased' AS BLOB),<now+0>023403,'33f037fd4d924b9ac4bcb75845fdaeb1',<now+540>023,0,NULL,<now+0>023);
INSERT INTO "redlock_locks" VALUES(CAST('lock:no-expiry' AS BLOB),<now+0>053753,'6b93dd951d5745ecdb81c2c8cad0e9b4',<now+3155695200>056,0,NULL,<now+0>059);
INSERT INTO "redlock_locks" VALUES(CAST('lock:one-hour' AS BLOB),<now+0>048702,'41e1308bf28d4570641450e3dcdde373',<now+3636>464,0,NULL,<now+0>052);
INSERT INTO "redlock_locks" VALUES(CAST('lock:permits' AS BLOB),<now-1>832347,NULL,<now+539>947,0,'1'||char(10)||'permit 2 d71bad298c7963eb96f9a0ad23e93329 <now+539>828'||char(10)||'permit 1 589945025d5b6c90e825b9551c7e3d7d <now+539>947'||char(10)||'',<now-1>948);
INSERT INTO "redlock_locks" VALUES(CAST('lock:readers' AS BLOB),<now-1>297798,NULL,<now+539>378,0,'1'||char(10)||'reader 08def146727926410a1617302f104ec9 <now+539>297'||char(10)||'reader f823ef281c78fc88e194b46d4be8f072 <now+539>378'||char(10)||'',<now-1>378);
INSERT INTO "redlock_locks" VALUES(CAST('lock:sorted_set' AS BLOB),<now+0>045726,'8d3a98b5627c7216011ca6af1609e59d',<now+545>552,0,NULL,<now+0>045);
INSERT INTO "redlock_locks" VALUES(CAST('lock:string' AS BLOB),<now+0>034149,'855e11955c2776d0db44dad7c9253d65',<now+545>541,0,NULL,<now+0>034);
INSERT INTO "redlock_node" VALUES(1,'70986831e40e7738bad6eeed90ea6467','0000000000000011','1 <server> cbf29ce48422232584222325cbf29ce4 1 600000 default',NULL);
INSERT INTO "redlock_notes" VALUES('08def146727926410a1617302f104ec9','holder1'||char(10)||'<now-1>308'||char(10)||'27919'||char(10)||'vm'||char(10)||'python3'||char(10)||'holder 0',<now+539>309);
INSERT INTO "redlock_notes" VALUES('33f037fd4d924b9ac4bcb75845fdaeb1','holder1'||char(10)||'<now+0>032'||char(10)||'28515'||char(10)||'vm'||char(10)||'redlock'||char(10)||'',<now+540>033);
INSERT INTO "redlock_notes" VALUES('41e1308bf28d4570641450e3dcdde373','holder1'||char(10)||'<now+0>048'||char(10)||'28515'||char(10)||'vm'||char(10)||'redlock'||char(10)||''||char(10)||'6d65',<now+4242>469);
INSERT INTO "redlock_notes" VALUES('589945025d5b6c90e825b9551c7e3d7d','holder1'||char(10)||'<now-1>952'||char(10)||'27919'||char(10)||'vm'||char(10)||'python3'||char(10)||'holder 1',<now+539>953);
INSERT INTO "redlock_notes" VALUES('6b93dd951d5745ecdb81c2c8cad0e9b4','holder1'||char(10)||'<now+0>053'||char(10)||'28515'||char(10)||'vm'||char(10)||'redlock'||char(10)||'has no end'||char(10)||'6d65',<now+3155695806>062);
INSERT INTO "redlock_notes" VALUES('830e74a42a696d64e0f1800ee172ac4d','holder1'||char(10)||'<now-1>135'||char(10)||'27919'||char(10)||'vm'||char(10)||'python3'||char(10)||'the note',<now+539>140);
INSERT INTO "redlock_notes" VALUES('855e11955c2776d0db44dad7c9253d65','holder1'||char(10)||'<now+0>033'||char(10)||'28515'||char(10)||'vm'||char(10)||'redlock'||char(10)||''||char(10)||'6d65',<now+606>036);
INSERT INTO "redlock_notes" VALUES('8d3a98b5627c7216011ca6af1609e59d','holder1'||char(10)||'<now+0>045'||char(10)||'28515'||char(10)||'vm'||char(10)||'redlock'||char(10)||''||char(10)||'017265646c6f636b3a7a323a6d65313a37',<now+606>048);
INSERT INTO "redlock_notes" VALUES('901181b1fd56ef2091253e9841614fde','holder1'||char(10)||'<now+0>039'||char(10)||'28515'||char(10)||'vm'||char(10)||'redlock'||char(10)||''||char(10)||'017265646c6f636b3a68323a6d65313a32',<now+606>046);
INSERT INTO "redlock_notes" VALUES('a0a09b0c19e6549dc19a06c834615f5e','holder1'||char(10)||'<now-1>224'||char(10)||'27919'||char(10)||'vm'||char(10)||'python3'||char(10)||'',<now+539>225);
INSERT INTO "redlock_notes" VALUES('counter1:6328086371769135258','1',<now+86400>068);
INSERT INTO "redlock_notes" VALUES('d71bad298c7963eb96f9a0ad23e93329','holder1'||char(10)||'<now-1>843'||char(10)||'27919'||char(10)||'vm'||char(10)||'python3'||char(10)||'holder 0',<now+539>859);
INSERT INTO "redlock_notes" VALUES('f823ef281c78fc88e194b46d4be8f072','holder1'||char(10)||'<now-1>392'||char(10)||'27919'||char(10)||'vm'||char(10)||'python3'||char(10)||'holder 1',<now+539>394);
INSERT INTO "redlock_notes" VALUES('index104366b93dd951d5745ecdb81c2c8cad0e9b4','6b93dd951d5745ecdb81c2c8cad0e9b400000000000000000000000000000000000000036c6f636b3a6e6f2d657870697279',<now+3155695200>060);
INSERT INTO "redlock_notes" VALUES('index1088341e1308bf28d4570641450e3dcdde373','41e1308bf28d4570641450e3dcdde37300000000000000000000000000000000000000036c6f636b3a6f6e652d686f7572',<now+3636>467);
INSERT INTO "redlock_notes" VALUES('long1:41e1308bf28d4570641450e3dcdde373','6c6f636b3a6f6e652d686f7572',<now+606>054);
INSERT INTO "redlock_notes" VALUES('long1:6b93dd951d5745ecdb81c2c8cad0e9b4','6c6f636b3a6e6f2d657870697279',<now+606>062);
INSERT INTO "redlock_notes" VALUES('running','1',<now+2400>060);
INSERT INTO "redlock_notes" VALUES('schema1','3 1792180863552785680',4611686018427387904);
INSERT INTO "redlock_notes" VALUES('value1:41e1308bf28d4570641450e3dcdde373','<hex:000000000000000000000000000000<now+600>0480000000000000000000000000000000000000003s 3036416 36416 <now+0>048 1 12503499721144270852%0Ame>',<now+4242>469);
INSERT INTO "redlock_notes" VALUES('value1:6b93dd951d5745ecdb81c2c8cad0e9b4','<hex:000000000000000000000000000000<now+600>0540000000000000000000000000000000000000003s 9223372036854775807 0 <now+0>053 1 12503499721144270853%0Ame>',<now+3155695806>061);
INSERT INTO "redlock_notes" VALUES('value1:855e11955c2776d0db44dad7c9253d65','<hex:000000000000000000000000000000<now+545>5410000000000000000000000000000000000000001s 0 5507 <now+0>033 1 12503499721144270849%0Ame>',<now+606>036);
INSERT INTO "redlock_notes" VALUES('value1:8d3a98b5627c7216011ca6af1609e59d','<hex:000000000000000000000000000000<now+545>5520000000000000000000000000000000000000001s 0 5507 <now+0>045 1 12503499721144270851%0A%01redlock%3Az2%3Ame1%3A7>',<now+606>047);
INSERT INTO "redlock_notes" VALUES('value1:901181b1fd56ef2091253e9841614fde','<hex:000000000000000000000000000000<now+545>5470000000000000000000000000000000000000001s 0 5507 <now+0>039 1 12503499721144270850%0A%01redlock%3Ah2%3Ame1%3A2>',<now+606>045);
