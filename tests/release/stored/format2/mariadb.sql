-- {"kind": "counter", "name": "counter", "fence": <now-1>927664, "has_floor": false}
-- {"kind": "lock", "name": "held", "token": "9c310362892968666e560186ec6b3617", "fence": <now+0>084162, "holder": {"note": "the note"}}
-- {"kind": "detached", "name": "detached", "token": "54fcec8f5488c756dce887aec68c3771"}
-- {"kind": "shares", "name": "readers", "options": ["--shared"], "tokens": ["c5d2f275e9620c590976f232d2a2815b", "43ca47db672a0892d422c098fa025300"]}
-- {"kind": "shares", "name": "permits", "options": ["--permits", "2"], "tokens": ["ec9e75d0a30f726646c6c4e6a1a15188", "7870fc7da4ec05f2cca6c327cfc11b90"]}
-- {"kind": "agent_lease", "name": "leased", "token": "5a9326bb357662126d35b5d3edbbf271"}
-- {"kind": "without_record", "name": "string", "token": "af5b02669547c6a27c3409df214f6d48"}
CREATE TABLE `redlock_locks` ( `name` varbinary(2100) NOT NULL, `version` bigint(20) NOT NULL, `owner` varchar(200) DEFAULT NULL, `expires` bigint(20) NOT NULL, `fence` bigint(20) NOT NULL, `more` mediumtext DEFAULT NULL, `used` bigint(20) NOT NULL, PRIMARY KEY (`name`) ) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_nopad_bin ROW_FORMAT=DYNAMIC;
INSERT INTO redlock_locks VALUES ('lock:counter', 2, NULL, 0, <now-1>927664, NULL, <now+0>008);
INSERT INTO redlock_locks VALUES ('lock:detached', 1, '54fcec8f5488c756dce887aec68c3771', <now+540>168, 0, NULL, <now+0>168);
INSERT INTO redlock_locks VALUES ('lock:held', 1, '9c310362892968666e560186ec6b3617', <now+540>090, <now+0>084162, NULL, <now+0>090);
INSERT INTO redlock_locks VALUES ('lock:leased', 1, '5a9326bb357662126d35b5d3edbbf271', <now+540>579, 0, NULL, <now+0>579);
INSERT INTO redlock_locks VALUES ('lock:permits', 2, NULL, <now+540>469, 0, '1\npermit 1 ec9e75d0a30f726646c6c4e6a1a15188 <now+540>394\npermit 2 7870fc7da4ec05f2cca6c327cfc11b90 <now+540>469\n', <now+0>470);
INSERT INTO redlock_locks VALUES ('lock:readers', 2, NULL, <now+540>324, 0, '1\nreader c5d2f275e9620c590976f232d2a2815b <now+540>254\nreader 43ca47db672a0892d422c098fa025300 <now+540>324\n', <now+0>327);
INSERT INTO redlock_locks VALUES ('lock:string', 1, 'af5b02669547c6a27c3409df214f6d48', <now+546>100, 0, NULL, <now+0>592);
INSERT INTO redlock_locks VALUES ('redlock:guard', 2, '29afd491-0c48-11f2-95ae-02fc00000001', 0, <created>, '1 <server> cbf29ce48422232584222325cbf29ce4 1 600000 default', 0);
INSERT INTO redlock_locks VALUES ('redlock:note:43ca47db672a0892d422c098fa025300', 1, NULL, <now+540>333, 0, 'holder1\n<now+0>332\n6459\nvm\npython3\nholder 1', <now+0>333);
INSERT INTO redlock_locks VALUES ('redlock:note:54fcec8f5488c756dce887aec68c3771', 1, NULL, <now+540>178, 0, 'holder1\n<now+0>176\n6459\nvm\npython3\n', <now+0>178);
INSERT INTO redlock_locks VALUES ('redlock:note:7870fc7da4ec05f2cca6c327cfc11b90', 1, NULL, <now+540>478, 0, 'holder1\n<now+0>476\n6459\nvm\npython3\nholder 1', <now+0>478);
INSERT INTO redlock_locks VALUES ('redlock:note:9c310362892968666e560186ec6b3617', 1, NULL, <now+540>104, 0, 'holder1\n<now+0>101\n6459\nvm\npython3\nthe note', <now+0>104);
INSERT INTO redlock_locks VALUES ('redlock:note:af5b02669547c6a27c3409df214f6d48', 1, NULL, <now+1091>602, 0, 'holder1\n<now+0>585\n6820\nvm\nredlock\n\n6d65', <now+0>586);
INSERT INTO redlock_locks VALUES ('redlock:note:c5d2f275e9620c590976f232d2a2815b', 1, NULL, <now+540>261, 0, 'holder1\n<now+0>255\n6459\nvm\npython3\nholder 0', <now+0>261);
INSERT INTO redlock_locks VALUES ('redlock:note:cb478b2c751d470bb50724a3498049fd', 1, NULL, <now+539>939, 0, 'holder1\n<now-1>937\n6459\nvm\npython3\n', <now-1>939);
INSERT INTO redlock_locks VALUES ('redlock:note:ec9e75d0a30f726646c6c4e6a1a15188', 1, NULL, <now+540>401, 0, 'holder1\n<now+0>400\n6459\nvm\npython3\nholder 0', <now+0>401);
