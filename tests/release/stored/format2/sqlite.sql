-- {"kind": "counter", "name": "counter", "fence": <now-1>436165, "has_floor": false}
-- {"kind": "lock", "name": "held", "token": "c07f5df662bab45c53910c7c797fc302", "fence": <now-1>591943, "holder": {"note": "the note"}}
-- {"kind": "detached", "name": "detached", "token": "3f34a31d769f66238ff5fa930f66adbd"}
-- {"kind": "shares", "name": "readers", "options": ["--shared"], "tokens": ["d3afb0104dc622a940f7e6cdfd0157f4", "699cdf4f8a59b77d3f1c7d71e4710819"]}
-- {"kind": "shares", "name": "permits", "options": ["--permits", "2"], "tokens": ["9cc3946ceaf8b641909cc92d9b2ab882", "ce407e9037eabbc69a45ebc7b78c9eef"]}
-- {"kind": "agent_lease", "name": "leased", "token": "046ae0daac2edea85ddcebdabd846943"}
-- {"kind": "without_record", "name": "string", "token": "a94b4dee97510b5f96841784499db296"}
CREATE TABLE redlock_locks (name BLOB NOT NULL PRIMARY KEY, version INTEGER NOT NULL, owner TEXT, expires INTEGER, fence INTEGER NOT NULL, more TEXT, used INTEGER NOT NULL) WITHOUT ROWID;
CREATE TABLE redlock_notes (token TEXT NOT NULL PRIMARY KEY, text TEXT NOT NULL, expires INTEGER NOT NULL) WITHOUT ROWID;
CREATE TABLE redlock_node (id INTEGER PRIMARY KEY CHECK (id = 1), server TEXT NOT NULL, epoch TEXT NOT NULL, mark TEXT, settles INTEGER);
INSERT INTO "redlock_locks" VALUES(CAST('lock:counter' AS BLOB),2,NULL,0,<now-1>436165,NULL,<now-1>517);
INSERT INTO "redlock_locks" VALUES(CAST('lock:detached' AS BLOB),1,'3f34a31d769f66238ff5fa930f66adbd',<now+539>688,0,NULL,<now-1>688);
INSERT INTO "redlock_locks" VALUES(CAST('lock:held' AS BLOB),1,'c07f5df662bab45c53910c7c797fc302',<now+539>596,<now-1>591943,NULL,<now-1>596);
INSERT INTO "redlock_locks" VALUES(CAST('lock:leased' AS BLOB),1,'046ae0daac2edea85ddcebdabd846943',<now+540>180,0,NULL,<now+0>180);
INSERT INTO "redlock_locks" VALUES(CAST('lock:permits' AS BLOB),2,NULL,<now+540>063,0,'1'||char(10)||'permit 1 9cc3946ceaf8b641909cc92d9b2ab882 <now+539>971'||char(10)||'permit 2 ce407e9037eabbc69a45ebc7b78c9eef <now+540>063'||char(10)||'',<now+0>064);
INSERT INTO "redlock_locks" VALUES(CAST('lock:readers' AS BLOB),2,NULL,<now+539>872,0,'1'||char(10)||'reader d3afb0104dc622a940f7e6cdfd0157f4 <now+539>776'||char(10)||'reader 699cdf4f8a59b77d3f1c7d71e4710819 <now+539>872'||char(10)||'',<now-1>873);
INSERT INTO "redlock_locks" VALUES(CAST('lock:string' AS BLOB),1,'a94b4dee97510b5f96841784499db296',<now+545>710,0,NULL,<now+0>202);
INSERT INTO "redlock_node" VALUES(1,'93f9cb47cb197d262bced0259bc421dd','0000000000000011','1 <server> cbf29ce48422232584222325cbf29ce4 1 600000 default',NULL);
INSERT INTO "redlock_notes" VALUES('3f34a31d769f66238ff5fa930f66adbd','holder1'||char(10)||'<now-1>696'||char(10)||'6459'||char(10)||'vm'||char(10)||'python3'||char(10)||'',<now+539>697);
INSERT INTO "redlock_notes" VALUES('699cdf4f8a59b77d3f1c7d71e4710819','holder1'||char(10)||'<now-1>880'||char(10)||'6459'||char(10)||'vm'||char(10)||'python3'||char(10)||'holder 1',<now+539>881);
INSERT INTO "redlock_notes" VALUES('9cc3946ceaf8b641909cc92d9b2ab882','holder1'||char(10)||'<now-1>980'||char(10)||'6459'||char(10)||'vm'||char(10)||'python3'||char(10)||'holder 0',<now+539>981);
INSERT INTO "redlock_notes" VALUES('a94b4dee97510b5f96841784499db296','holder1'||char(10)||'<now+0>200'||char(10)||'6897'||char(10)||'vm'||char(10)||'redlock'||char(10)||''||char(10)||'6d65',<now+1091>217);
INSERT INTO "redlock_notes" VALUES('c07f5df662bab45c53910c7c797fc302','holder1'||char(10)||'<now-1>604'||char(10)||'6459'||char(10)||'vm'||char(10)||'python3'||char(10)||'the note',<now+539>605);
INSERT INTO "redlock_notes" VALUES('ce407e9037eabbc69a45ebc7b78c9eef','holder1'||char(10)||'<now+0>072'||char(10)||'6459'||char(10)||'vm'||char(10)||'python3'||char(10)||'holder 1',<now+540>074);
INSERT INTO "redlock_notes" VALUES('d3afb0104dc622a940f7e6cdfd0157f4','holder1'||char(10)||'<now-1>783'||char(10)||'6459'||char(10)||'vm'||char(10)||'python3'||char(10)||'holder 0',<now+539>785);
INSERT INTO "redlock_notes" VALUES('ebe4f444a1fd5dc5ed1983b35a685a1c','holder1'||char(10)||'<now-1>444'||char(10)||'6459'||char(10)||'vm'||char(10)||'python3'||char(10)||'',<now+539>445);
