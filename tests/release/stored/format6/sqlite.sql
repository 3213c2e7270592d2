-- {"kind": "counter", "name": "counter", "fence": <now-1>163885, "has_floor": false}
-- {"kind": "lock", "name": "held", "token": "e67e429ba7c81906e3e60fb38dc6ef97", "fence": <now-1>292452, "holder": {"note": "the note", "value": "the value"}}
-- {"kind": "detached", "name": "detached", "token": "9fdafa30fafc41dbe4f9899ab33d4480"}
-- {"kind": "shares", "name": "readers", "options": ["--shared"], "tokens": ["2eb12db55a9d06b2522eb39cf00f3efa", "e0f634638ccbcc7b656a0a49a0e51b79"]}
-- {"kind": "shares", "name": "permits", "options": ["--permits", "2"], "tokens": ["b5cd5a96528b6d1ba8edfeb3091ceea3", "3db11bdca6a356e43878a75c31f6b6db"]}
-- {"kind": "adopted", "name": "adopted", "token": "ae6e2bdc7f84c845c1e38079554e4cb5"}
-- {"kind": "agent_lease", "name": "leased", "token": "eeafecfbe519791b97f24fbf72f0ec18"}
-- {"kind": "string", "name": "string"}
-- {"kind": "hash", "name": "hash"}
-- {"kind": "sorted_set", "name": "sorted_set"}
-- {"kind": "long", "name": "one-hour", "expires": true}
-- {"kind": "long", "name": "no-expiry", "expires": false}
-- {"kind": "incr", "name": "incr", "fence": <now-1>991326, "has_marker": true}
-- {"kind": "ticket", "name": "resumed", "token": "ba017818e329ad21012bc9a84d0b0d09", "ticket": "0.ba017818e329ad21012bc9a84d0b0d09.f269e3b148f056c3"}
-- {"kind": "string", "name": "noted"}
CREATE TABLE redlock_locks (name BLOB NOT NULL PRIMARY KEY, version INTEGER NOT NULL, owner TEXT, expires INTEGER, fence INTEGER NOT NULL, more TEXT, used INTEGER NOT NULL) WITHOUT ROWID;
CREATE TABLE redlock_notes (token TEXT NOT NULL PRIMARY KEY, text TEXT NOT NULL, expires INTEGER NOT NULL) WITHOUT ROWID;
CREATE TABLE redlock_node (id INTEGER PRIMARY KEY CHECK (id = 1), server TEXT NOT NULL, epoch TEXT NOT NULL, mark TEXT, settles INTEGER);
INSERT INTO "redlock_locks" VALUES(CAST('lock:adopted' AS BLOB),<now-1>753182,'ae6e2bdc7f84c845c1e38079554e4cb5',<now+539>856,0,NULL,<now-1>860);
INSERT INTO "redlock_locks" VALUES(CAST('lock:counter' AS BLOB),<now-1>169156,NULL,0,<now-1>163885,NULL,<now-1>239);
INSERT INTO "redlock_locks" VALUES(CAST('lock:detached' AS BLOB),<now-1>373228,'9fdafa30fafc41dbe4f9899ab33d4480',<now+539>373,0,NULL,<now-1>373);
INSERT INTO "redlock_locks" VALUES(CAST('lock:hash' AS BLOB),<now-1>973594,'6761a106ada0c308bbc52185c61bf169',<now+545>480,0,NULL,<now-1>974);
INSERT INTO "redlock_locks" VALUES(CAST('lock:held' AS BLOB),<now-1>300871,'e67e429ba7c81906e3e60fb38dc6ef97',<now+539>300,<now-1>292452,NULL,<now-1>300);
INSERT INTO "redlock_locks" VALUES(CAST('lock:incr' AS BLOB),<now-1>991537,NULL,0,<now-1>991326,NULL,<now-1>992);
INSERT INTO "redlock_locks" VALUES(CAST('lock:leased' AS BLOB),<now-1>953918,'eeafecfbe519791b97f24fbf72f0ec18',<now+539>953,0,NULL,<now-1>953);
INSERT INTO "redlock_locks" VALUES(CAST('lock:no-expiry' AS BLOB),<now-1>988111,'c4412190cc34d0c5bb5872d82a0c2070',<now+3155695199>989,0,NULL,<now-1>989);
INSERT INTO "redlock_locks" VALUES(CAST('lock:noted' AS BLOB),<now+0>073462,'ede778515a640080fc1762709fc25740',<now+545>603,0,NULL,<now+0>096);
INSERT INTO "redlock_locks" VALUES(CAST('lock:one-hour' AS BLOB),<now-1>977577,'0e0313c03ebfcdfadf630dd3e30e0500',<now+3636>393,0,NULL,<now-1>981);
INSERT INTO "redlock_locks" VALUES(CAST('lock:permits' AS BLOB),<now-1>609266,NULL,<now+539>684,0,'1'||char(10)||'permit 2 b5cd5a96528b6d1ba8edfeb3091ceea3 <now+539>608'||char(10)||'permit 1 3db11bdca6a356e43878a75c31f6b6db <now+539>684'||char(10)||'',<now-1>684);
INSERT INTO "redlock_locks" VALUES(CAST('lock:readers' AS BLOB),<now-1>449378,NULL,<now+539>522,0,'1'||char(10)||'reader 2eb12db55a9d06b2522eb39cf00f3efa <now+539>448'||char(10)||'reader e0f634638ccbcc7b656a0a49a0e51b79 <now+539>522'||char(10)||'',<now-1>523);
INSERT INTO "redlock_locks" VALUES(CAST('lock:resumed' AS BLOB),<now-1>993607,'ba017818e329ad21012bc9a84d0b0d09',<now+539>993,0,NULL,<now-1>993);
INSERT INTO "redlock_locks" VALUES(CAST('lock:sorted_set' AS BLOB),<now-1>976002,'994515584c86686be19a18202a5903c4',<now+545>483,0,NULL,<now-1>976);
INSERT INTO "redlock_locks" VALUES(CAST('lock:string' AS BLOB),<now-1>962576,'e3512c91761154df29657bfcf9860bcb',<now+545>469,0,NULL,<now-1>963);
INSERT INTO "redlock_locks" VALUES(CAST('redlock:adoption:404191388874712670' AS BLOB),<now-1>837531,'9bffef342f3e62d829580adaa08dc1ca',<now+1145>859,0,NULL,<now-1>857);
INSERT INTO "redlock_node" VALUES(1,'d05e14bebf3a734871441fd0903306de','0000000000000013','1 <server> cbf29ce48422232584222325cbf29ce4 1 600000 default',NULL);
INSERT INTO "redlock_notes" VALUES('0e0313c03ebfcdfadf630dd3e30e0500','holder1'||char(10)||'<now-1>977'||char(10)||'0'||char(10)||'vm/127.0.0.1:39278'||char(10)||''||char(10)||''||char(10)||'6d65',<now+4242>396);
INSERT INTO "redlock_notes" VALUES('2eb12db55a9d06b2522eb39cf00f3efa','holder1'||char(10)||'<now-1>456'||char(10)||'4938'||char(10)||'vm'||char(10)||'python3'||char(10)||'holder 0',<now+539>457);
INSERT INTO "redlock_notes" VALUES('3db11bdca6a356e43878a75c31f6b6db','holder1'||char(10)||'<now-1>692'||char(10)||'4938'||char(10)||'vm'||char(10)||'python3'||char(10)||'holder 1',<now+539>694);
INSERT INTO "redlock_notes" VALUES('6761a106ada0c308bbc52185c61bf169','holder1'||char(10)||'<now-1>972'||char(10)||'0'||char(10)||'vm/127.0.0.1:39278'||char(10)||''||char(10)||''||char(10)||'017265646c6f636b3a68323a6d65313a32',<now+605>976);
INSERT INTO "redlock_notes" VALUES('994515584c86686be19a18202a5903c4','holder1'||char(10)||'<now-1>975'||char(10)||'0'||char(10)||'vm/127.0.0.1:39278'||char(10)||''||char(10)||''||char(10)||'017265646c6f636b3a7a323a6d65313a37',<now+605>978);
INSERT INTO "redlock_notes" VALUES('9fdafa30fafc41dbe4f9899ab33d4480','holder1'||char(10)||'<now-1>380'||char(10)||'4938'||char(10)||'vm'||char(10)||'python3'||char(10)||'',<now+539>383);
INSERT INTO "redlock_notes" VALUES('ae6e2bdc7f84c845c1e38079554e4cb5','holder1'||char(10)||'<now-1>860'||char(10)||'5293'||char(10)||'vm'||char(10)||'adopter'||char(10)||'',<now+1079>860);
INSERT INTO "redlock_notes" VALUES('b5cd5a96528b6d1ba8edfeb3091ceea3','holder1'||char(10)||'<now-1>616'||char(10)||'4938'||char(10)||'vm'||char(10)||'python3'||char(10)||'holder 0',<now+539>617);
INSERT INTO "redlock_notes" VALUES('ba017818e329ad21012bc9a84d0b0d09','holder1'||char(10)||'<now-1>993'||char(10)||'0'||char(10)||'vm/127.0.0.1:39278'||char(10)||''||char(10)||'',<now+539>994);
INSERT INTO "redlock_notes" VALUES('c4412190cc34d0c5bb5872d82a0c2070','holder1'||char(10)||'<now-1>982'||char(10)||'0'||char(10)||'vm/127.0.0.1:39278'||char(10)||''||char(10)||'has no end'||char(10)||'6d65',<now+3155695805>991);
INSERT INTO "redlock_notes" VALUES('counter1:6328086371769135258','1',<now+86399>992);
INSERT INTO "redlock_notes" VALUES('e0f634638ccbcc7b656a0a49a0e51b79','holder1'||char(10)||'<now-1>532'||char(10)||'4938'||char(10)||'vm'||char(10)||'python3'||char(10)||'holder 1',<now+539>534);
INSERT INTO "redlock_notes" VALUES('e3512c91761154df29657bfcf9860bcb','holder1'||char(10)||'<now-1>961'||char(10)||'0'||char(10)||'vm/127.0.0.1:39278'||char(10)||''||char(10)||''||char(10)||'6d65',<now+605>965);
INSERT INTO "redlock_notes" VALUES('e67e429ba7c81906e3e60fb38dc6ef97','holder1'||char(10)||'<now-1>308'||char(10)||'4938'||char(10)||'vm'||char(10)||'python3'||char(10)||'the note'||char(10)||'7468652076616c7565'||char(10)||'<now-1>292452',<now+1079>309);
INSERT INTO "redlock_notes" VALUES('ede778515a640080fc1762709fc25740','holder1'||char(10)||'<now+0>076'||char(10)||'4938'||char(10)||'vm'||char(10)||'python3'||char(10)||''||char(10)||'6d65',<now+1080>080);
INSERT INTO "redlock_notes" VALUES('eeafecfbe519791b97f24fbf72f0ec18','holder1'||char(10)||'<now-1>954'||char(10)||'0'||char(10)||'vm/127.0.0.1:39278'||char(10)||''||char(10)||'',<now+539>960);
INSERT INTO "redlock_notes" VALUES('index10112c4412190cc34d0c5bb5872d82a0c2070','c4412190cc34d0c5bb5872d82a0c207000000000000000000000000000000000000000036c6f636b3a6e6f2d657870697279',<now+3155695199>990);
INSERT INTO "redlock_notes" VALUES('index102560e0313c03ebfcdfadf630dd3e30e0500','0e0313c03ebfcdfadf630dd3e30e050000000000000000000000000000000000000000036c6f636b3a6f6e652d686f7572',<now+3636>394);
INSERT INTO "redlock_notes" VALUES('long1:0e0313c03ebfcdfadf630dd3e30e0500','6c6f636b3a6f6e652d686f7572',<now+605>983);
INSERT INTO "redlock_notes" VALUES('long1:c4412190cc34d0c5bb5872d82a0c2070','6c6f636b3a6e6f2d657870697279',<now+605>992);
INSERT INTO "redlock_notes" VALUES('running','1',<now+2399>990);
INSERT INTO "redlock_notes" VALUES('schema1','3 1792180863552785680',4611686018427387904);
INSERT INTO "redlock_notes" VALUES('value1:0e0313c03ebfcdfadf630dd3e30e0500','<hex:000000000000000000000000000000<now+599>9770000000000000000000000000000000000000003s 3036416 36416 <now-1>977 1 13265877933970423812%0Ame>',<now+4242>396);
INSERT INTO "redlock_notes" VALUES('value1:6761a106ada0c308bbc52185c61bf169','<hex:000000000000000000000000000000<now+545>4800000000000000000000000000000000000000001s 0 5507 <now-1>972 1 13265877933970423810%0A%01redlock%3Ah2%3Ame1%3A2>',<now+605>976);
INSERT INTO "redlock_notes" VALUES('value1:994515584c86686be19a18202a5903c4','<hex:000000000000000000000000000000<now+545>4830000000000000000000000000000000000000001s 0 5507 <now-1>975 1 13265877933970423811%0A%01redlock%3Az2%3Ame1%3A7>',<now+605>978);
INSERT INTO "redlock_notes" VALUES('value1:c4412190cc34d0c5bb5872d82a0c2070','<hex:000000000000000000000000000000<now+599>9830000000000000000000000000000000000000003s 9223372036854775807 0 <now-1>982 1 13265877933970423813%0Ame>',<now+3155695805>991);
INSERT INTO "redlock_notes" VALUES('value1:e3512c91761154df29657bfcf9860bcb','<hex:000000000000000000000000000000<now+545>4690000000000000000000000000000000000000001s 0 5507 <now-1>961 1 13265877933970423809%0Ame>',<now+605>965);
INSERT INTO "redlock_notes" VALUES('value1:ede778515a640080fc1762709fc25740','<hex:000000000141380891512650249161<now+545>6030000000001413808915126502491610000000004n 0 5507 <now+0>096 1 13265877933970423814%0A>',<now+606>098);
