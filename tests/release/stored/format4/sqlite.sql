-- {"kind": "counter", "name": "counter", "fence": <now-1>082563, "has_floor": false}
-- {"kind": "lock", "name": "held", "token": "9af6d0c14bfbf02f64634cc66ddd65c2", "fence": <now-1>260047, "holder": {"note": "the note"}}
-- {"kind": "detached", "name": "detached", "token": "7ef8ea097c83661f36de2c71dc13e18c"}
-- {"kind": "shares", "name": "readers", "options": ["--shared"], "tokens": ["cea299f8ff75297967d9cb1bc055b92e", "aecf9351f9c4c46464c09cf44610499c"]}
-- {"kind": "shares", "name": "permits", "options": ["--permits", "2"], "tokens": ["c691e2e8f5ab1e6ab8eff84960841bf9", "9c04dfa72c09d952413c18373d999075"]}
-- {"kind": "agent_lease", "name": "leased", "token": "d034985021c0b1ab1168bd84f2e71e1e"}
-- {"kind": "string", "name": "string"}
-- {"kind": "hash", "name": "hash"}
-- {"kind": "sorted_set", "name": "sorted_set"}
-- {"kind": "long", "name": "one-hour", "expires": true}
-- {"kind": "long", "name": "no-expiry", "expires": false}
-- {"kind": "incr", "name": "incr", "fence": <now-1>998729, "has_marker": false}
CREATE TABLE redlock_locks (name BLOB NOT NULL PRIMARY KEY, version INTEGER NOT NULL, owner TEXT, expires INTEGER, fence INTEGER NOT NULL, more TEXT, used INTEGER NOT NULL) WITHOUT ROWID;
CREATE TABLE redlock_notes (token TEXT NOT NULL PRIMARY KEY, text TEXT NOT NULL, expires INTEGER NOT NULL) WITHOUT ROWID;
CREATE TABLE redlock_node (id INTEGER PRIMARY KEY CHECK (id = 1), server TEXT NOT NULL, epoch TEXT NOT NULL, mark TEXT, settles INTEGER);
INSERT INTO "redlock_locks" VALUES(CAST('lock:counter' AS BLOB),<now-1>084070,NULL,0,<now-1>082563,NULL,<now-1>176);
INSERT INTO "redlock_locks" VALUES(CAST('lock:detached' AS BLOB),<now-1>365224,'7ef8ea097c83661f36de2c71dc13e18c',<now+539>365,0,NULL,<now-1>365);
INSERT INTO "redlock_locks" VALUES(CAST('lock:hash' AS BLOB),<now-1>973373,'b2bfbeb9b1f699896d9d5a956bdc9c2d',<now+545>480,0,NULL,<now-1>973);
INSERT INTO "redlock_locks" VALUES(CAST('lock:held' AS BLOB),<now-1>262037,'9af6d0c14bfbf02f64634cc66ddd65c2',<now+539>262,<now-1>260047,NULL,<now-1>262);
INSERT INTO "redlock_locks" VALUES(CAST('lock:incr' AS BLOB),<now-1>998953,NULL,0,<now-1>998729,NULL,<now-1>999);
INSERT INTO "redlock_locks" VALUES(CAST('lock:leased' AS BLOB),<now-1>932803,'d034985021c0b1ab1168bd84f2e71e1e',<now+539>932,0,NULL,<now-1>932);
INSERT INTO "redlock_locks" VALUES(CAST('lock:no-expiry' AS BLOB),<now-1>989598,'96930823fead413125dbdb7678843c4d',<now+3155695199>997,0,NULL,<now-1>997);
INSERT INTO "redlock_locks" VALUES(CAST('lock:one-hour' AS BLOB),<now-1>980856,'096c6fffb1705f74e2b34bd68c50d38b',<now+3636>396,0,NULL,<now-1>982);
INSERT INTO "redlock_locks" VALUES(CAST('lock:permits' AS BLOB),<now-1>684078,NULL,<now+539>789,0,'1'||char(10)||'permit 2 c691e2e8f5ab1e6ab8eff84960841bf9 <now+539>679'||char(10)||'permit 1 9c04dfa72c09d952413c18373d999075 <now+539>789'||char(10)||'',<now-1>789);
INSERT INTO "redlock_locks" VALUES(CAST('lock:readers' AS BLOB),<now-1>477406,NULL,<now+539>575,0,'1'||char(10)||'reader cea299f8ff75297967d9cb1bc055b92e <now+539>477'||char(10)||'reader aecf9351f9c4c46464c09cf44610499c <now+539>575'||char(10)||'',<now-1>576);
INSERT INTO "redlock_locks" VALUES(CAST('lock:sorted_set' AS BLOB),<now-1>975585,'ba7a20b9ac49284b6a85b2475addb3af',<now+545>482,0,NULL,<now-1>975);
INSERT INTO "redlock_locks" VALUES(CAST('lock:string' AS BLOB),<now-1>949023,'c940f392e65c1e4e1edec0fceede3b07',<now+545>458,0,NULL,<now-1>952);
INSERT INTO "redlock_node" VALUES(1,'83cd8837495891fb62d3da2a0bac53b4','0000000000000011','1 <server> cbf29ce48422232584222325cbf29ce4 1 600000 default',NULL);
INSERT INTO "redlock_notes" VALUES('096c6fffb1705f74e2b34bd68c50d38b','holder1'||char(10)||'<now-1>980'||char(10)||'18015'||char(10)||'vm'||char(10)||'redlock'||char(10)||''||char(10)||'6d65',<now+4242>399);
INSERT INTO "redlock_notes" VALUES('10ba1a1904e34c9c801e2641b6abd28e','holder1'||char(10)||'<now-1>092'||char(10)||'17595'||char(10)||'vm'||char(10)||'python3'||char(10)||'',<now+539>096);
INSERT INTO "redlock_notes" VALUES('7ef8ea097c83661f36de2c71dc13e18c','holder1'||char(10)||'<now-1>376'||char(10)||'17595'||char(10)||'vm'||char(10)||'python3'||char(10)||'',<now+539>377);
INSERT INTO "redlock_notes" VALUES('96930823fead413125dbdb7678843c4d','holder1'||char(10)||'<now-1>989'||char(10)||'18015'||char(10)||'vm'||char(10)||'redlock'||char(10)||'has no end'||char(10)||'6d65',<now+3155695805>999);
INSERT INTO "redlock_notes" VALUES('9af6d0c14bfbf02f64634cc66ddd65c2','holder1'||char(10)||'<now-1>280'||char(10)||'17595'||char(10)||'vm'||char(10)||'python3'||char(10)||'the note',<now+539>281);
INSERT INTO "redlock_notes" VALUES('9c04dfa72c09d952413c18373d999075','holder1'||char(10)||'<now-1>799'||char(10)||'17595'||char(10)||'vm'||char(10)||'python3'||char(10)||'holder 1',<now+539>804);
INSERT INTO "redlock_notes" VALUES('aecf9351f9c4c46464c09cf44610499c','holder1'||char(10)||'<now-1>588'||char(10)||'17595'||char(10)||'vm'||char(10)||'python3'||char(10)||'holder 1',<now+539>589);
INSERT INTO "redlock_notes" VALUES('b2bfbeb9b1f699896d9d5a956bdc9c2d','holder1'||char(10)||'<now-1>962'||char(10)||'18015'||char(10)||'vm'||char(10)||'redlock'||char(10)||''||char(10)||'017265646c6f636b3a68323a6d65313a32',<now+605>975);
INSERT INTO "redlock_notes" VALUES('ba7a20b9ac49284b6a85b2475addb3af','holder1'||char(10)||'<now-1>975'||char(10)||'18015'||char(10)||'vm'||char(10)||'redlock'||char(10)||''||char(10)||'017265646c6f636b3a7a323a6d65313a37',<now+605>978);
INSERT INTO "redlock_notes" VALUES('c691e2e8f5ab1e6ab8eff84960841bf9','holder1'||char(10)||'<now-1>696'||char(10)||'17595'||char(10)||'vm'||char(10)||'python3'||char(10)||'holder 0',<now+539>698);
INSERT INTO "redlock_notes" VALUES('c940f392e65c1e4e1edec0fceede3b07','holder1'||char(10)||'<now-1>948'||char(10)||'18015'||char(10)||'vm'||char(10)||'redlock'||char(10)||''||char(10)||'6d65',<now+605>954);
INSERT INTO "redlock_notes" VALUES('cea299f8ff75297967d9cb1bc055b92e','holder1'||char(10)||'<now-1>484'||char(10)||'17595'||char(10)||'vm'||char(10)||'python3'||char(10)||'holder 0',<now+539>486);
INSERT INTO "redlock_notes" VALUES('d034985021c0b1ab1168bd84f2e71e1e','holder1'||char(10)||'<now-1>944'||char(10)||'18015'||char(10)||'vm'||char(10)||'redlock'||char(10)||'',<now+539>948);
INSERT INTO "redlock_notes" VALUES('index1007796930823fead413125dbdb7678843c4d','96930823fead413125dbdb7678843c4d00000000000000000000000000000000000000036c6f636b3a6e6f2d657870697279',<now+3155695199>997);
INSERT INTO "redlock_notes" VALUES('index10907096c6fffb1705f74e2b34bd68c50d38b','096c6fffb1705f74e2b34bd68c50d38b00000000000000000000000000000000000000036c6f636b3a6f6e652d686f7572',<now+3636>397);
INSERT INTO "redlock_notes" VALUES('long1:096c6fffb1705f74e2b34bd68c50d38b','6c6f636b3a6f6e652d686f7572',<now+605>989);
INSERT INTO "redlock_notes" VALUES('long1:96930823fead413125dbdb7678843c4d','6c6f636b3a6e6f2d657870697279',<now+605>999);
INSERT INTO "redlock_notes" VALUES('running','1',<now+2399>997);
INSERT INTO "redlock_notes" VALUES('schema1','3 1792180863552785680',4611686018427387904);
INSERT INTO "redlock_notes" VALUES('value1:096c6fffb1705f74e2b34bd68c50d38b','<hex:000000000000000000000000000000<now+599>9800000000000000000000000000000000000000003s 3036416 36416 <now-1>980 1 7571317431998611460%0Ame>',<now+4242>399);
INSERT INTO "redlock_notes" VALUES('value1:96930823fead413125dbdb7678843c4d','<hex:000000000000000000000000000000<now+599>9900000000000000000000000000000000000000003s 9223372036854775807 0 <now-1>989 1 7571317431998611461%0Ame>',<now+3155695805>999);
INSERT INTO "redlock_notes" VALUES('value1:b2bfbeb9b1f699896d9d5a956bdc9c2d','<hex:000000000000000000000000000000<now+545>4800000000000000000000000000000000000000001s 0 5507 <now-1>962 1 7571317431998611458%0A%01redlock%3Ah2%3Ame1%3A2>',<now+605>975);
INSERT INTO "redlock_notes" VALUES('value1:ba7a20b9ac49284b6a85b2475addb3af','<hex:000000000000000000000000000000<now+545>4820000000000000000000000000000000000000001s 0 5507 <now-1>975 1 7571317431998611459%0A%01redlock%3Az2%3Ame1%3A7>',<now+605>977);
INSERT INTO "redlock_notes" VALUES('value1:c940f392e65c1e4e1edec0fceede3b07','<hex:000000000000000000000000000000<now+545>4580000000000000000000000000000000000000001s 0 5507 <now-1>948 1 7571317431998611457%0Ame>',<now+605>954);
