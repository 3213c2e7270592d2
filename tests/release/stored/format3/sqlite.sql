-- {"kind": "counter", "name": "counter", "fence": <now-1>951744, "has_floor": false}
-- {"kind": "lock", "name": "held", "token": "72c77da1fd38ca67f4f6d52eb027b792", "fence": <now+0>055876, "holder": {"note": "the note"}}
-- {"kind": "detached", "name": "detached", "token": "b5e6b0026d743af10291113348ba0804"}
-- {"kind": "shares", "name": "readers", "options": ["--shared"], "tokens": ["7f02fac359b9bd3cd9d345432bcb4476", "ea2477c0b6dbb9d8a48531a86a160336"]}
-- {"kind": "shares", "name": "permits", "options": ["--permits", "2"], "tokens": ["6efccacc7ac03eb7ba81948a9bb2d2f8", "4934b75d5cf94b7717359f0cff30aa09"]}
-- {"kind": "agent_lease", "name": "leased", "token": "63de89ec05f953f25cc2e1bdf2bad931"}
-- {"kind": "string", "name": "string"}
-- {"kind": "hash", "name": "hash"}
-- {"kind": "sorted_set", "name": "sorted_set"}
-- {"kind": "long", "name": "one-hour", "expires": true}
-- {"kind": "long", "name": "no-expiry", "expires": false}
-- {"kind": "incr", "name": "incr", "fence": <now+0>515204, "has_marker": false}
CREATE TABLE redlock_locks (name BLOB NOT NULL PRIMARY KEY, version INTEGER NOT NULL, owner TEXT, expires INTEGER, fence INTEGER NOT NULL, more TEXT, used INTEGER NOT NULL) WITHOUT ROWID;
CREATE TABLE redlock_notes (token TEXT NOT NULL PRIMARY KEY, text TEXT NOT NULL, expires INTEGER NOT NULL) WITHOUT ROWID;
CREATE TABLE redlock_node (id INTEGER PRIMARY KEY CHECK (id = 1), server TEXT NOT NULL, epoch TEXT NOT NULL, mark TEXT, settles INTEGER);
INSERT INTO "redlock_locks" VALUES(CAST('lock:counter' AS BLOB),<now-1>956834,NULL,0,<now-1>951744,NULL,<now+0>006);
INSERT INTO "redlock_locks" VALUES(CAST('lock:detached' AS BLOB),<now+0>161995,'b5e6b0026d743af10291113348ba0804',<now+540>161,0,NULL,<now+0>161);
INSERT INTO "redlock_locks" VALUES(CAST('lock:hash' AS BLOB),<now+0>502498,'2b6eef6bd87491562715de4763b4f8e5',<now+546>009,0,NULL,<now+0>507);
INSERT INTO "redlock_locks" VALUES(CAST('lock:held' AS BLOB),<now+0>057464,'72c77da1fd38ca67f4f6d52eb027b792',<now+540>057,<now+0>055876,NULL,<now+0>057);
INSERT INTO "redlock_locks" VALUES(CAST('lock:incr' AS BLOB),<now+0>515376,NULL,0,<now+0>515204,NULL,<now+0>515);
INSERT INTO "redlock_locks" VALUES(CAST('lock:leased' AS BLOB),<now+0>485533,'63de89ec05f953f25cc2e1bdf2bad931',<now+540>485,0,NULL,<now+0>485);
INSERT INTO "redlock_locks" VALUES(CAST('lock:no-expiry' AS BLOB),<now+0>514413,'e7a72ead9db41826619ee051ee4f7af0',<now+600>514,0,NULL,<now+0>514);
INSERT INTO "redlock_locks" VALUES(CAST('lock:one-hour' AS BLOB),<now+0>513403,'800c3ca7c907911e4dd00f0d6902d5f6',<now+600>513,0,NULL,<now+0>513);
INSERT INTO "redlock_locks" VALUES(CAST('lock:permits' AS BLOB),<now+0>337708,NULL,<now+540>387,0,'1'||char(10)||'permit 1 6efccacc7ac03eb7ba81948a9bb2d2f8 <now+540>337'||char(10)||'permit 2 4934b75d5cf94b7717359f0cff30aa09 <now+540>387'||char(10)||'',<now+0>392);
INSERT INTO "redlock_locks" VALUES(CAST('lock:readers' AS BLOB),<now+0>220808,NULL,<now+540>274,0,'1'||char(10)||'reader 7f02fac359b9bd3cd9d345432bcb4476 <now+540>220'||char(10)||'reader ea2477c0b6dbb9d8a48531a86a160336 <now+540>274'||char(10)||'',<now+0>275);
INSERT INTO "redlock_locks" VALUES(CAST('lock:sorted_set' AS BLOB),<now+0>512277,'fbb015b815a3eeaebadd0b23110212f5',<now+546>019,0,NULL,<now+0>512);
INSERT INTO "redlock_locks" VALUES(CAST('lock:string' AS BLOB),<now+0>495017,'baa789311c8a0051d964167b28478627',<now+546>002,0,NULL,<now+0>495);
INSERT INTO "redlock_node" VALUES(1,'b2dfd13439fb67f8ad291616191a94e5','0000000000000011','1 <server> cbf29ce48422232584222325cbf29ce4 1 600000 default',NULL);
INSERT INTO "redlock_notes" VALUES('2b6eef6bd87491562715de4763b4f8e5','holder1'||char(10)||'<now+0>501'||char(10)||'6369'||char(10)||'vm'||char(10)||'redlock'||char(10)||''||char(10)||'017265646c6f636b3a68323a6d65313a32',<now+606>510);
INSERT INTO "redlock_notes" VALUES('4934b75d5cf94b7717359f0cff30aa09','holder1'||char(10)||'<now+0>401'||char(10)||'6038'||char(10)||'vm'||char(10)||'python3'||char(10)||'holder 1',<now+540>402);
INSERT INTO "redlock_notes" VALUES('63de89ec05f953f25cc2e1bdf2bad931','holder1'||char(10)||'<now+0>492'||char(10)||'6369'||char(10)||'vm'||char(10)||'redlock'||char(10)||'',<now+540>493);
INSERT INTO "redlock_notes" VALUES('6efccacc7ac03eb7ba81948a9bb2d2f8','holder1'||char(10)||'<now+0>344'||char(10)||'6038'||char(10)||'vm'||char(10)||'python3'||char(10)||'holder 0',<now+540>345);
INSERT INTO "redlock_notes" VALUES('72c77da1fd38ca67f4f6d52eb027b792','holder1'||char(10)||'<now+0>067'||char(10)||'6038'||char(10)||'vm'||char(10)||'python3'||char(10)||'the note',<now+540>069);
INSERT INTO "redlock_notes" VALUES('7f02fac359b9bd3cd9d345432bcb4476','holder1'||char(10)||'<now+0>228'||char(10)||'6038'||char(10)||'vm'||char(10)||'python3'||char(10)||'holder 0',<now+540>229);
INSERT INTO "redlock_notes" VALUES('800c3ca7c907911e4dd00f0d6902d5f6','holder1'||char(10)||'<now+0>513'||char(10)||'6369'||char(10)||'vm'||char(10)||'redlock'||char(10)||''||char(10)||'6d65',<now+606>515);
INSERT INTO "redlock_notes" VALUES('b5e6b0026d743af10291113348ba0804','holder1'||char(10)||'<now+0>172'||char(10)||'6038'||char(10)||'vm'||char(10)||'python3'||char(10)||'',<now+540>173);
INSERT INTO "redlock_notes" VALUES('baa789311c8a0051d964167b28478627','holder1'||char(10)||'<now+0>494'||char(10)||'6369'||char(10)||'vm'||char(10)||'redlock'||char(10)||''||char(10)||'6d65',<now+606>497);
INSERT INTO "redlock_notes" VALUES('c0a780c22ee6eb67d51a6887af4cd122','holder1'||char(10)||'<now-1>964'||char(10)||'6038'||char(10)||'vm'||char(10)||'python3'||char(10)||'',<now+539>965);
INSERT INTO "redlock_notes" VALUES('e7a72ead9db41826619ee051ee4f7af0','holder1'||char(10)||'<now+0>514'||char(10)||'6369'||char(10)||'vm'||char(10)||'redlock'||char(10)||'has no end'||char(10)||'6d65',<now+606>516);
INSERT INTO "redlock_notes" VALUES('ea2477c0b6dbb9d8a48531a86a160336','holder1'||char(10)||'<now+0>288'||char(10)||'6038'||char(10)||'vm'||char(10)||'python3'||char(10)||'holder 1',<now+540>289);
INSERT INTO "redlock_notes" VALUES('fbb015b815a3eeaebadd0b23110212f5','holder1'||char(10)||'<now+0>511'||char(10)||'6369'||char(10)||'vm'||char(10)||'redlock'||char(10)||''||char(10)||'017265646c6f636b3a7a323a6d65313a37',<now+606>514);
INSERT INTO "redlock_notes" VALUES('long1:800c3ca7c907911e4dd00f0d6902d5f6','6c6f636b3a6f6e652d686f7572',<now+606>515);
INSERT INTO "redlock_notes" VALUES('long1:e7a72ead9db41826619ee051ee4f7af0','6c6f636b3a6e6f2d657870697279',<now+606>516);
INSERT INTO "redlock_notes" VALUES('schema1','3 1792180863552785680',4611686018427387904);
INSERT INTO "redlock_notes" VALUES('value1:2b6eef6bd87491562715de4763b4f8e5','<hex:000000000000000000000000000000<now+546>0090000000000000000000000000000000000000001s 0 5507 <now+0>501 1 5406047285043789826%0A%01redlock%3Ah2%3Ame1%3A2>',<now+606>509);
INSERT INTO "redlock_notes" VALUES('value1:800c3ca7c907911e4dd00f0d6902d5f6','<hex:000000000000000000000000000000<now+600>5130000000000000000000000000000000000000001s 3036416 36416 <now+0>513 1 5406047285043789828%0Ame>',<now+606>515);
INSERT INTO "redlock_notes" VALUES('value1:baa789311c8a0051d964167b28478627','<hex:000000000000000000000000000000<now+546>0020000000000000000000000000000000000000001s 0 5507 <now+0>494 1 5406047285043789825%0Ame>',<now+606>497);
INSERT INTO "redlock_notes" VALUES('value1:e7a72ead9db41826619ee051ee4f7af0','<hex:000000000000000000000000000000<now+600>5140000000000000000000000000000000000000001s 9223372036854775807 0 <now+0>514 1 5406047285043789829%0Ame>',<now+606>516);
INSERT INTO "redlock_notes" VALUES('value1:fbb015b815a3eeaebadd0b23110212f5','<hex:000000000000000000000000000000<now+546>0190000000000000000000000000000000000000001s 0 5507 <now+0>511 1 5406047285043789827%0A%01redlock%3Az2%3Ame1%3A7>',<now+606>514);
