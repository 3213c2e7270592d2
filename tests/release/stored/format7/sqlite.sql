-- {"kind": "counter", "name": "counter", "fence": <now-1>700018, "has_floor": true}
-- {"kind": "lock", "name": "held", "token": "e92635d87dd1e4035efa5f027fe547f9", "fence": <now-1>927922, "holder": {"note": "the note", "value": "the value"}}
-- {"kind": "detached", "name": "detached", "token": "fa00aa1f8682d8eab479112a25491497"}
-- {"kind": "shares", "name": "readers", "options": ["--shared"], "tokens": ["01facaf5f135d8333d663d9aa5fc9138", "4e2f854c7fd06c2938717c347745bf23"]}
-- {"kind": "shares", "name": "permits", "options": ["--permits", "2"], "tokens": ["e6f7c8240ac7d0be719377ecc9266043", "eca34f4ffe2fde158bd2fd617da9471f"]}
-- {"kind": "adopted", "name": "adopted", "token": "55fa7627028259de3cd6499e363d1dac"}
-- {"kind": "agent_lease", "name": "leased", "token": "182cc37213f695503e61d48edd56127a"}
-- {"kind": "string", "name": "string"}
-- {"kind": "hash", "name": "hash"}
-- {"kind": "sorted_set", "name": "sorted_set"}
-- {"kind": "long", "name": "one-hour", "expires": true}
-- {"kind": "long", "name": "no-expiry", "expires": false}
-- {"kind": "incr", "name": "incr", "fence": <now+0>701997, "has_marker": true}
-- {"kind": "ticket", "name": "resumed", "token": "c037f02ef35873af173bd9f3cb6d2577", "ticket": "0.c037f02ef35873af173bd9f3cb6d2577.815032a9b7e4cb52"}
-- {"kind": "string", "name": "noted"}
CREATE TABLE redlock_locks (name BLOB NOT NULL PRIMARY KEY, version INTEGER NOT NULL, owner TEXT, expires INTEGER, fence INTEGER NOT NULL, more TEXT, used INTEGER NOT NULL) WITHOUT ROWID;
CREATE TABLE redlock_notes (token TEXT NOT NULL PRIMARY KEY, text TEXT NOT NULL, expires INTEGER NOT NULL) WITHOUT ROWID;
CREATE TABLE redlock_node (id INTEGER PRIMARY KEY CHECK (id = 1), server TEXT NOT NULL, epoch TEXT NOT NULL, mark TEXT, settles INTEGER);
INSERT INTO "redlock_locks" VALUES(CAST('lock:adopted' AS BLOB),<now+0>541233,'55fa7627028259de3cd6499e363d1dac',<now+540>608,0,NULL,<now+0>609);
INSERT INTO "redlock_locks" VALUES(CAST('lock:counter' AS BLOB),<now-1>716325,NULL,0,<now-1>700018,NULL,<now-1>844);
INSERT INTO "redlock_locks" VALUES(CAST('lock:detached' AS BLOB),<now+0>084462,'fa00aa1f8682d8eab479112a25491497',<now+540>084,0,NULL,<now+0>084);
INSERT INTO "redlock_locks" VALUES(CAST('lock:hash' AS BLOB),<now+0>687813,'3dbb5f632148ce4bf75cda1c29b88aaf',<now+546>194,0,NULL,<now+0>688);
INSERT INTO "redlock_locks" VALUES(CAST('lock:held' AS BLOB),<now-1>948245,'e92635d87dd1e4035efa5f027fe547f9',<now+539>948,<now-1>927922,NULL,<now-1>948);
INSERT INTO "redlock_locks" VALUES(CAST('lock:incr' AS BLOB),<now+0>702180,NULL,0,<now+0>701997,NULL,<now+0>702);
INSERT INTO "redlock_locks" VALUES(CAST('lock:leased' AS BLOB),<now+0>666562,'182cc37213f695503e61d48edd56127a',<now+540>666,0,NULL,<now+0>666);
INSERT INTO "redlock_locks" VALUES(CAST('lock:no-expiry' AS BLOB),<now+0>700404,'379076511fb30b2174e9ac72bb2e5fc9',<now+3155695200>701,0,NULL,<now+0>701);
INSERT INTO "redlock_locks" VALUES(CAST('lock:noted' AS BLOB),<now+0>780586,'31d85102d1be09842010a56dd8f041fc',<now+546>319,0,NULL,<now+0>813);
INSERT INTO "redlock_locks" VALUES(CAST('lock:one-hour' AS BLOB),<now+0>698466,'57baa682cddebe3d64472dff0dc1577d',<now+3637>115,0,NULL,<now+0>699);
INSERT INTO "redlock_locks" VALUES(CAST('lock:permits' AS BLOB),<now+0>377010,NULL,<now+540>435,0,'1'||char(10)||'permit 2 e6f7c8240ac7d0be719377ecc9266043 <now+540>376'||char(10)||'permit 1 eca34f4ffe2fde158bd2fd617da9471f <now+540>435'||char(10)||'',<now+0>439);
INSERT INTO "redlock_locks" VALUES(CAST('lock:readers' AS BLOB),<now+0>216051,NULL,<now+540>313,0,'1'||char(10)||'reader 01facaf5f135d8333d663d9aa5fc9138 <now+540>208'||char(10)||'reader 4e2f854c7fd06c2938717c347745bf23 <now+540>313'||char(10)||'',<now+0>316);
INSERT INTO "redlock_locks" VALUES(CAST('lock:resumed' AS BLOB),<now+0>703550,'c037f02ef35873af173bd9f3cb6d2577',<now+540>703,0,NULL,<now+0>703);
INSERT INTO "redlock_locks" VALUES(CAST('lock:sorted_set' AS BLOB),<now+0>697113,'d99901e3364ae251712e29cea50facbd',<now+546>204,0,NULL,<now+0>697);
INSERT INTO "redlock_locks" VALUES(CAST('lock:string' AS BLOB),<now+0>682165,'9ee5586666e861345fcd5a267aef7290',<now+546>189,0,NULL,<now+0>682);
INSERT INTO "redlock_locks" VALUES(CAST('redlock:adoption:15889020240678487266' AS BLOB),<now+0>595750,'caddd87902ebcba7ed68ce4071e64de2',<now+1146>611,0,NULL,<now+0>609);
INSERT INTO "redlock_node" VALUES(1,'a274447df850770cada46007e9bcfbcb','0000000000000013','1 <server> cbf29ce48422232584222325cbf29ce4 1 600000 default',NULL);
INSERT INTO "redlock_notes" VALUES('01facaf5f135d8333d663d9aa5fc9138','holder1'||char(10)||'<now+0>221'||char(10)||'7621'||char(10)||'vm'||char(10)||'python3'||char(10)||'holder 0',<now+540>232);
INSERT INTO "redlock_notes" VALUES('182cc37213f695503e61d48edd56127a','holder1'||char(10)||'<now+0>666'||char(10)||'0'||char(10)||'vm/127.0.0.1:57674'||char(10)||''||char(10)||'',<now+540>672);
INSERT INTO "redlock_notes" VALUES('31d85102d1be09842010a56dd8f041fc','holder1'||char(10)||'<now+0>781'||char(10)||'7621'||char(10)||'vm'||char(10)||'python3'||char(10)||''||char(10)||'6d65',<now+1080>788);
INSERT INTO "redlock_notes" VALUES('379076511fb30b2174e9ac72bb2e5fc9','holder1'||char(10)||'<now+0>700'||char(10)||'0'||char(10)||'vm/127.0.0.1:57674'||char(10)||''||char(10)||'has no end'||char(10)||'6d65',<now+3155695806>703);
INSERT INTO "redlock_notes" VALUES('3dbb5f632148ce4bf75cda1c29b88aaf','holder1'||char(10)||'<now+0>686'||char(10)||'0'||char(10)||'vm/127.0.0.1:57674'||char(10)||''||char(10)||''||char(10)||'017265646c6f636b3a68323a6d65313a32',<now+606>693);
INSERT INTO "redlock_notes" VALUES('4e2f854c7fd06c2938717c347745bf23','holder1'||char(10)||'<now+0>319'||char(10)||'7621'||char(10)||'vm'||char(10)||'python3'||char(10)||'holder 1',<now+540>320);
INSERT INTO "redlock_notes" VALUES('55fa7627028259de3cd6499e363d1dac','holder1'||char(10)||'<now+0>609'||char(10)||'8160'||char(10)||'vm'||char(10)||'adopter'||char(10)||'',<now+1080>609);
INSERT INTO "redlock_notes" VALUES('57baa682cddebe3d64472dff0dc1577d','holder1'||char(10)||'<now+0>698'||char(10)||'0'||char(10)||'vm/127.0.0.1:57674'||char(10)||''||char(10)||''||char(10)||'6d65',<now+4243>117);
INSERT INTO "redlock_notes" VALUES('9ee5586666e861345fcd5a267aef7290','holder1'||char(10)||'<now+0>680'||char(10)||'0'||char(10)||'vm/127.0.0.1:57674'||char(10)||''||char(10)||''||char(10)||'6d65',<now+606>684);
INSERT INTO "redlock_notes" VALUES('c037f02ef35873af173bd9f3cb6d2577','holder1'||char(10)||'<now+0>703'||char(10)||'0'||char(10)||'vm/127.0.0.1:57674'||char(10)||''||char(10)||'',<now+540>703);
INSERT INTO "redlock_notes" VALUES('counter1:6328086371769135258','1',<now+86400>702);
INSERT INTO "redlock_notes" VALUES('d99901e3364ae251712e29cea50facbd','holder1'||char(10)||'<now+0>696'||char(10)||'0'||char(10)||'vm/127.0.0.1:57674'||char(10)||''||char(10)||''||char(10)||'017265646c6f636b3a7a323a6d65313a37',<now+606>699);
INSERT INTO "redlock_notes" VALUES('e6f7c8240ac7d0be719377ecc9266043','holder1'||char(10)||'<now+0>381'||char(10)||'7621'||char(10)||'vm'||char(10)||'python3'||char(10)||'holder 0',<now+540>383);
INSERT INTO "redlock_notes" VALUES('e92635d87dd1e4035efa5f027fe547f9','holder1'||char(10)||'<now-1>953'||char(10)||'7621'||char(10)||'vm'||char(10)||'python3'||char(10)||'the note'||char(10)||'7468652076616c7565'||char(10)||'<now-1>927922',<now+1079>964);
INSERT INTO "redlock_notes" VALUES('eca34f4ffe2fde158bd2fd617da9471f','holder1'||char(10)||'<now+0>445'||char(10)||'7621'||char(10)||'vm'||char(10)||'python3'||char(10)||'holder 1',<now+540>460);
INSERT INTO "redlock_notes" VALUES('fa00aa1f8682d8eab479112a25491497','holder1'||char(10)||'<now+0>089'||char(10)||'7621'||char(10)||'vm'||char(10)||'python3'||char(10)||'',<now+540>103);
INSERT INTO "redlock_notes" VALUES('index1089357baa682cddebe3d64472dff0dc1577d','57baa682cddebe3d64472dff0dc1577d00000000000000000000000000000000000000036c6f636b3a6f6e652d686f7572',<now+3637>115);
INSERT INTO "redlock_notes" VALUES('index10969379076511fb30b2174e9ac72bb2e5fc9','379076511fb30b2174e9ac72bb2e5fc900000000000000000000000000000000000000036c6f636b3a6e6f2d657870697279',<now+3155695200>701);
INSERT INTO "redlock_notes" VALUES('long1:379076511fb30b2174e9ac72bb2e5fc9','6c6f636b3a6e6f2d657870697279',<now+606>703);
INSERT INTO "redlock_notes" VALUES('long1:57baa682cddebe3d64472dff0dc1577d','6c6f636b3a6f6e652d686f7572',<now+606>701);
INSERT INTO "redlock_notes" VALUES('running','1',<now+2400>701);
INSERT INTO "redlock_notes" VALUES('schema1','3 1792180863552785680',4611686018427387904);
INSERT INTO "redlock_notes" VALUES('value1:31d85102d1be09842010a56dd8f041fc','<hex:000000000109318362072530653543<now+546>3190000000001093183620725306535430000000004n 0 5507 <now+0>812 1 11630997022135287814%0A>',<now+606>815);
INSERT INTO "redlock_notes" VALUES('value1:379076511fb30b2174e9ac72bb2e5fc9','<hex:000000000000000000000000000000<now+600>7010000000000000000000000000000000000000003s 9223372036854775807 0 <now+0>700 1 11630997022135287813%0Ame>',<now+3155695806>703);
INSERT INTO "redlock_notes" VALUES('value1:3dbb5f632148ce4bf75cda1c29b88aaf','<hex:000000000000000000000000000000<now+546>1940000000000000000000000000000000000000001s 0 5507 <now+0>686 1 11630997022135287810%0A%01redlock%3Ah2%3Ame1%3A2>',<now+606>690);
INSERT INTO "redlock_notes" VALUES('value1:57baa682cddebe3d64472dff0dc1577d','<hex:000000000000000000000000000000<now+600>6990000000000000000000000000000000000000003s 3036416 36416 <now+0>698 1 11630997022135287812%0Ame>',<now+4243>117);
INSERT INTO "redlock_notes" VALUES('value1:9ee5586666e861345fcd5a267aef7290','<hex:000000000000000000000000000000<now+546>1890000000000000000000000000000000000000001s 0 5507 <now+0>680 1 11630997022135287809%0Ame>',<now+606>684);
INSERT INTO "redlock_notes" VALUES('value1:d99901e3364ae251712e29cea50facbd','<hex:000000000000000000000000000000<now+546>2040000000000000000000000000000000000000001s 0 5507 <now+0>696 1 11630997022135287811%0A%01redlock%3Az2%3Ame1%3A7>',<now+606>699);
