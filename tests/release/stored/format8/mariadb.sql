-- {"kind": "counter", "name": "counter", "fence": <now-1>731278, "has_floor": true}
-- {"kind": "lock", "name": "held", "token": "5db2012e8296958588102e33e2b89be0", "fence": <now-1>888891, "holder": {"note": "the note", "value": "the value"}}
-- {"kind": "detached", "name": "detached", "token": "a0b932fb41300cd7130f5fd6991e24ca"}
-- {"kind": "shares", "name": "readers", "options": ["--shared"], "tokens": ["4b1f5434dec4865982582c4c37c9fb7b", "d666736b8d98a3eac02b10867396d62b"]}
-- {"kind": "shares", "name": "permits", "options": ["--permits", "2"], "tokens": ["a94de308c114e43deb50926f12203828", "6072844181c9d858af12d0e896e3df0a"]}
-- {"kind": "adopted", "name": "adopted", "token": "fb358331208fce023ca671731c9d6993"}
-- {"kind": "agent_lease", "name": "leased", "token": "a5e83161c9646c436fc03df0adea7d74"}
-- {"kind": "string", "name": "string"}
-- {"kind": "hash", "name": "hash"}
-- {"kind": "sorted_set", "name": "sorted_set"}
-- {"kind": "incr", "name": "incr", "fence": <now+0>330165, "has_marker": true}
-- {"kind": "ticket", "name": "resumed", "token": "cc7493de17c564454c49d5e685d76ea1", "ticket": "0.cc7493de17c564454c49d5e685d76ea1.f0cdd9190d7e30fe"}
CREATE TABLE `redlock_locks` ( `name` varbinary(2100) NOT NULL, `version` bigint(20) NOT NULL, `owner` varchar(200) DEFAULT NULL, `expires` bigint(20) NOT NULL, `fence` bigint(20) NOT NULL, `more` mediumtext DEFAULT NULL, `used` bigint(20) NOT NULL, PRIMARY KEY (`name`) ) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin ROW_FORMAT=DYNAMIC;
INSERT INTO redlock_locks VALUES ('lock:adopted', <now+0>180709, 'fb358331208fce023ca671731c9d6993', <now+540>242, 0, NULL, <now+0>245);
INSERT INTO redlock_locks VALUES ('lock:counter', <now-1>749942, NULL, 0, <now-1>731278, NULL, <now-1>821);
INSERT INTO redlock_locks VALUES ('lock:detached', <now-1>982260, 'a0b932fb41300cd7130f5fd6991e24ca', <now+539>982, 0, NULL, <now-1>982);
INSERT INTO redlock_locks VALUES ('lock:hash', <now+0>318875, 'ff96131a45d2e670d9148b68dfdbf057', <now+545>828, 0, NULL, <now+0>321);
INSERT INTO redlock_locks VALUES ('lock:held', <now-1>929020, '5db2012e8296958588102e33e2b89be0', <now+539>929, <now-1>888891, NULL, <now-1>929);
INSERT INTO redlock_locks VALUES ('lock:incr', <now+0>330244, NULL, 0, <now+0>330165, NULL, <now+0>336);
INSERT INTO redlock_locks VALUES ('lock:leased', <now+0>302227, 'a5e83161c9646c436fc03df0adea7d74', <now+540>302, 0, NULL, <now+0>302);
INSERT INTO redlock_locks VALUES ('lock:permits', <now+0>092058, NULL, <now+540>128, 0, '1\npermit 1 a94de308c114e43deb50926f12203828 <now+540>090\npermit 2 6072844181c9d858af12d0e896e3df0a <now+540>128\n', <now+0>128);
INSERT INTO redlock_locks VALUES ('lock:readers', <now+0>012848, NULL, <now+540>048, 0, '1\nreader 4b1f5434dec4865982582c4c37c9fb7b <now+540>011\nreader d666736b8d98a3eac02b10867396d62b <now+540>048\n', <now+0>049);
INSERT INTO redlock_locks VALUES ('lock:resumed', <now+0>338347, 'cc7493de17c564454c49d5e685d76ea1', <now+540>338, 0, NULL, <now+0>338);
INSERT INTO redlock_locks VALUES ('lock:sorted_set', <now+0>326148, '7288a253b210fc176f556fec0888b2a4', <now+545>834, 0, NULL, <now+0>327);
INSERT INTO redlock_locks VALUES ('lock:string', <now+0>308974, 'c180427fa498b63e8cb1c354925e8de4', <now+545>816, 0, NULL, <now+0>310);
INSERT INTO redlock_locks VALUES ('redlock:adoption:984479033268258749', <now+0>240600, 'f5bb87fb127df8c5b44610f6b6d0f056', <now+1146>244, 0, NULL, <now+0>242);
INSERT INTO redlock_locks VALUES ('redlock:guard', 2, 'ccf521f2-0c86-11f2-9532-02fc00000001', 0, <created>, '1 <server> cbf29ce48422232584222325cbf29ce4 1 600000 default', 0);
INSERT INTO redlock_locks VALUES ('redlock:note:4b1f5434dec4865982582c4c37c9fb7b', 2, NULL, <now+540>017, 0, 'holder1\n<now+0>014\n27943\nvm\npython3\nholder 0', <now+0>017);
INSERT INTO redlock_locks VALUES ('redlock:note:5db2012e8296958588102e33e2b89be0', 1, NULL, <now+1079>935, 0, 'holder1\n<now-1>931\n27943\nvm\npython3\nthe note\n7468652076616c7565\n<now-1>888891', <now-1>935);
INSERT INTO redlock_locks VALUES ('redlock:note:6072844181c9d858af12d0e896e3df0a', 2, NULL, <now+540>139, 0, 'holder1\n<now+0>132\n27943\nvm\npython3\nholder 1', <now+0>139);
INSERT INTO redlock_locks VALUES ('redlock:note:7288a253b210fc176f556fec0888b2a4', 1, NULL, <now+606>331, 0, 'holder1\n<now+0>325\n0\nvm/127.0.0.1:57902\n\n\n017265646c6f636b3a7a323a6d65313a37', <now+0>329);
INSERT INTO redlock_locks VALUES ('redlock:note:a0b932fb41300cd7130f5fd6991e24ca', 2, NULL, <now+539>984, 0, 'holder1\n<now-1>983\n27943\nvm\npython3\n', <now-1>984);
INSERT INTO redlock_locks VALUES ('redlock:note:a5e83161c9646c436fc03df0adea7d74', 1, NULL, <now+540>305, 0, 'holder1\n<now+0>303\n0\nvm/127.0.0.1:57902\n\n', <now+0>305);
INSERT INTO redlock_locks VALUES ('redlock:note:a94de308c114e43deb50926f12203828', 2, NULL, <now+540>094, 0, 'holder1\n<now+0>092\n27943\nvm\npython3\nholder 0', <now+0>094);
INSERT INTO redlock_locks VALUES ('redlock:note:c180427fa498b63e8cb1c354925e8de4', 1, NULL, <now+606>315, 0, 'holder1\n<now+0>305\n0\nvm/127.0.0.1:57902\n\n\n6d65', <now+0>313);
INSERT INTO redlock_locks VALUES ('redlock:note:cc7493de17c564454c49d5e685d76ea1', 1, NULL, <now+540>340, 0, 'holder1\n<now+0>340\n0\nvm/127.0.0.1:57902\n\n', <now+0>340);
INSERT INTO redlock_locks VALUES ('redlock:note:counter1:6328086371769135258', 1, NULL, <now+86400>334, 0, 1, <now+0>334);
INSERT INTO redlock_locks VALUES ('redlock:note:d666736b8d98a3eac02b10867396d62b', 2, NULL, <now+540>054, 0, 'holder1\n<now+0>051\n27943\nvm\npython3\nholder 1', <now+0>054);
INSERT INTO redlock_locks VALUES ('redlock:note:fb358331208fce023ca671731c9d6993', 2, NULL, <now+540>187, 0, 'holder1\n<now+0>183\n27943\nvm\npython3\n', <now+0>187);
INSERT INTO redlock_locks VALUES ('redlock:note:ff96131a45d2e670d9148b68dfdbf057', 1, NULL, <now+606>325, 0, 'holder1\n<now+0>315\n0\nvm/127.0.0.1:57902\n\n\n017265646c6f636b3a68323a6d65313a32', <now+0>323);
INSERT INTO redlock_locks VALUES ('redlock:note:value1:7288a253b210fc176f556fec0888b2a4', <now+0>326148, NULL, <now+606>329, 0, '<hex:000000000000000000000000000000<now+545>8340000000000000000000000000000000000000001s 0 5507 <now+0>325 1 8067696801081196547%0A%01redlock%3Az2%3Ame1%3A7>', <now+0>327);
INSERT INTO redlock_locks VALUES ('redlock:note:value1:c180427fa498b63e8cb1c354925e8de4', <now+0>308974, NULL, <now+606>312, 0, '<hex:000000000000000000000000000000<now+545>8160000000000000000000000000000000000000001s 0 5507 <now+0>305 1 8067696801081196545%0Ame>', <now+0>310);
INSERT INTO redlock_locks VALUES ('redlock:note:value1:ff96131a45d2e670d9148b68dfdbf057', <now+0>318875, NULL, <now+606>323, 0, '<hex:000000000000000000000000000000<now+545>8280000000000000000000000000000000000000001s 0 5507 <now+0>315 1 8067696801081196546%0A%01redlock%3Ah2%3Ame1%3A2>', <now+0>321);
