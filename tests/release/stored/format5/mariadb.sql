-- {"kind": "counter", "name": "counter", "fence": <now-1>247770, "has_floor": false}
-- {"kind": "lock", "name": "held", "token": "b0e42c031a3a3adf733fd518556d4df6", "fence": <now-1>444338, "holder": {"note": "the note"}}
-- {"kind": "detached", "name": "detached", "token": "555eec0c699961f34b30c4f8c89b1d20"}
-- {"kind": "shares", "name": "readers", "options": ["--shared"], "tokens": ["d75be944b14baebccb40477096e6f33f", "bb6bdd91fa1331b2cff07476d9ef671d"]}
-- {"kind": "shares", "name": "permits", "options": ["--permits", "2"], "tokens": ["c50e2b8f0df9ff2da167fe06a318f217", "0a7452fbf2962d76b153f2e0137d50ef"]}
-- {"kind": "agent_lease", "name": "leased", "token": "ce2bb1eb5a12c6021290273f03182483"}
-- {"kind": "string", "name": "string"}
-- {"kind": "hash", "name": "hash"}
-- {"kind": "sorted_set", "name": "sorted_set"}
-- {"kind": "long", "name": "one-hour", "expires": true}
-- {"kind": "long", "name": "no-expiry", "expires": false}
-- {"kind": "incr", "name": "incr", "fence": <now+0>521457, "has_marker": true}
CREATE TABLE `redlock_locks` ( `name` varbinary(2100) NOT NULL, `version` bigint(20) NOT NULL, `owner` varchar(200) DEFAULT NULL, `expires` bigint(20) NOT NULL, `fence` bigint(20) NOT NULL, `more` mediumtext DEFAULT NULL, `used` bigint(20) NOT NULL, PRIMARY KEY (`name`) ) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin ROW_FORMAT=DYNAMIC;
INSERT INTO redlock_locks VALUES ('lock:counter', <now-1>263725, NULL, 0, <now-1>247770, NULL, <now-1>384);
INSERT INTO redlock_locks VALUES ('lock:detached', <now-1>579162, '555eec0c699961f34b30c4f8c89b1d20', <now+539>579, 0, NULL, <now-1>579);
INSERT INTO redlock_locks VALUES ('lock:hash', <now+0>268268, '90741d8acf3aefa2496c83a426c955c1', <now+545>833, 0, NULL, <now+0>283);
INSERT INTO redlock_locks VALUES ('lock:held', <now-1>465491, 'b0e42c031a3a3adf733fd518556d4df6', <now+539>465, <now-1>444338, NULL, <now-1>465);
INSERT INTO redlock_locks VALUES ('lock:incr', <now+0>521762, NULL, 0, <now+0>521457, NULL, <now+0>541);
INSERT INTO redlock_locks VALUES ('lock:leased', <now+0>201142, 'ce2bb1eb5a12c6021290273f03182483', <now+540>201, 0, NULL, <now+0>201);
INSERT INTO redlock_locks VALUES ('lock:no-expiry', <now+0>455887, '1a6a54b174b76f87e34d25e27ad636c6', <now+3155695200>481, 0, NULL, <now+0>483);
INSERT INTO redlock_locks VALUES ('lock:one-hour', <now+0>351681, '2a881615fa3b5a7aced0d6b74a61187f', <now+3636>820, 0, NULL, <now+0>408);
INSERT INTO redlock_locks VALUES ('lock:permits', <now-1>940366, NULL, <now+540>072, 0, '1\npermit 2 c50e2b8f0df9ff2da167fe06a318f217 <now+539>935\npermit 1 0a7452fbf2962d76b153f2e0137d50ef <now+540>072\n', <now+0>073);
INSERT INTO redlock_locks VALUES ('lock:readers', <now-1>696385, NULL, <now+539>819, 0, '1\nreader d75be944b14baebccb40477096e6f33f <now+539>687\nreader bb6bdd91fa1331b2cff07476d9ef671d <now+539>819\n', <now-1>821);
INSERT INTO redlock_locks VALUES ('lock:sorted_set', <now+0>304656, '5a84fe8828881e6cc6f1a7e52330cec9', <now+545>848, 0, NULL, <now+0>323);
INSERT INTO redlock_locks VALUES ('lock:string', <now+0>235024, '35c9027aa4ea7cf0de2dc897b3869074', <now+545>753, 0, NULL, <now+0>248);
INSERT INTO redlock_locks VALUES ('redlock:guard', 2, '8cce84e8-0c4a-11f2-b0a0-02fc00000001', 0, <created>, '1 <server> cbf29ce48422232584222325cbf29ce4 1 600000 default', 0);
INSERT INTO redlock_locks VALUES ('redlock:note:0a7452fbf2962d76b153f2e0137d50ef', 2, NULL, <now+540>092, 0, 'holder1\n<now+0>084\n27919\nvm\npython3\nholder 1', <now+0>092);
INSERT INTO redlock_locks VALUES ('redlock:note:1a6a54b174b76f87e34d25e27ad636c6', 2, NULL, <now+3155695806>488, 0, 'holder1\n<now+0>454\n28423\nvm\nredlock\nhas no end\n6d65', <now+0>486);
INSERT INTO redlock_locks VALUES ('redlock:note:2a881615fa3b5a7aced0d6b74a61187f', 2, NULL, <now+4242>839, 0, 'holder1\n<now+0>349\n28423\nvm\nredlock\n\n6d65', <now+0>424);
INSERT INTO redlock_locks VALUES ('redlock:note:35c9027aa4ea7cf0de2dc897b3869074', 1, NULL, <now+606>253, 0, 'holder1\n<now+0>206\n28423\nvm\nredlock\n\n6d65', <now+0>251);
INSERT INTO redlock_locks VALUES ('redlock:note:555eec0c699961f34b30c4f8c89b1d20', 2, NULL, <now+539>591, 0, 'holder1\n<now-1>580\n27919\nvm\npython3\n', <now-1>591);
INSERT INTO redlock_locks VALUES ('redlock:note:5a84fe8828881e6cc6f1a7e52330cec9', 1, NULL, <now+606>333, 0, 'holder1\n<now+0>295\n28423\nvm\nredlock\n\n017265646c6f636b3a7a323a6d65313a37', <now+0>331);
INSERT INTO redlock_locks VALUES ('redlock:note:90741d8acf3aefa2496c83a426c955c1', 1, NULL, <now+606>294, 0, 'holder1\n<now+0>259\n28423\nvm\nredlock\n\n017265646c6f636b3a68323a6d65313a32', <now+0>292);
INSERT INTO redlock_locks VALUES ('redlock:note:b0e42c031a3a3adf733fd518556d4df6', 2, NULL, <now+539>489, 0, 'holder1\n<now-1>480\n27919\nvm\npython3\nthe note', <now-1>489);
INSERT INTO redlock_locks VALUES ('redlock:note:bb6bdd91fa1331b2cff07476d9ef671d', 2, NULL, <now+539>840, 0, 'holder1\n<now-1>823\n27919\nvm\npython3\nholder 1', <now-1>840);
INSERT INTO redlock_locks VALUES ('redlock:note:c50e2b8f0df9ff2da167fe06a318f217', 2, NULL, <now+539>960, 0, 'holder1\n<now-1>948\n27919\nvm\npython3\nholder 0', <now-1>960);
INSERT INTO redlock_locks VALUES ('redlock:note:ce2bb1eb5a12c6021290273f03182483', 1, NULL, <now+540>211, 0, 'holder1\n<now+0>204\n28423\nvm\nredlock\n', <now+0>211);
INSERT INTO redlock_locks VALUES ('redlock:note:counter1:6328086371769135258', 1, NULL, <now+86400>529, 0, 1, <now+0>529);
INSERT INTO redlock_locks VALUES ('redlock:note:d75be944b14baebccb40477096e6f33f', 2, NULL, <now+539>711, 0, 'holder1\n<now-1>700\n27919\nvm\npython3\nholder 0', <now-1>711);
INSERT INTO redlock_locks VALUES ('redlock:note:index101272a881615fa3b5a7aced0d6b74a61187f', 1, NULL, <now+3636>853, 0, '2a881615fa3b5a7aced0d6b74a61187f00000000000000000000000000000000000000036c6f636b3a6f6e652d686f7572', <now+0>440);
INSERT INTO redlock_locks VALUES ('redlock:note:index107101a6a54b174b76f87e34d25e27ad636c6', 1, NULL, <now+3155695200>507, 0, '1a6a54b174b76f87e34d25e27ad636c600000000000000000000000000000000000000036c6f636b3a6e6f2d657870697279', <now+0>507);
INSERT INTO redlock_locks VALUES ('redlock:note:long1:1a6a54b174b76f87e34d25e27ad636c6', 2, NULL, <now+606>517, 0, '6c6f636b3a6e6f2d657870697279', <now+0>515);
INSERT INTO redlock_locks VALUES ('redlock:note:long1:2a881615fa3b5a7aced0d6b74a61187f', 2, NULL, <now+606>449, 0, '6c6f636b3a6f6e652d686f7572', <now+0>447);
INSERT INTO redlock_locks VALUES ('redlock:note:running', 2, NULL, <now+2400>496, 0, 1, <now+0>496);
INSERT INTO redlock_locks VALUES ('redlock:note:value1:1a6a54b174b76f87e34d25e27ad636c6', <now+0>455887, NULL, <now+3155695806>485, 0, '<hex:000000000000000000000000000000<now+600>4580000000000000000000000000000000000000003s 9223372036854775807 0 <now+0>454 1 2980974261411250181%0Ame>', <now+0>483);
INSERT INTO redlock_locks VALUES ('redlock:note:value1:2a881615fa3b5a7aced0d6b74a61187f', <now+0>351681, NULL, <now+4242>823, 0, '<hex:000000000000000000000000000000<now+600>3490000000000000000000000000000000000000003s 3036471 36471 <now+0>349 1 2980974261411250180%0Ame>', <now+0>408);
INSERT INTO redlock_locks VALUES ('redlock:note:value1:35c9027aa4ea7cf0de2dc897b3869074', <now+0>235024, NULL, <now+606>250, 0, '<hex:000000000000000000000000000000<now+545>7530000000000000000000000000000000000000001s 0 5507 <now+0>206 1 2980974261411250177%0Ame>', <now+0>248);
INSERT INTO redlock_locks VALUES ('redlock:note:value1:5a84fe8828881e6cc6f1a7e52330cec9', <now+0>304656, NULL, <now+606>325, 0, '<hex:000000000000000000000000000000<now+545>8480000000000000000000000000000000000000001s 0 5534 <now+0>295 1 2980974261411250179%0A%01redlock%3Az2%3Ame1%3A7>', <now+0>323);
INSERT INTO redlock_locks VALUES ('redlock:note:value1:90741d8acf3aefa2496c83a426c955c1', <now+0>268268, NULL, <now+606>285, 0, '<hex:000000000000000000000000000000<now+545>8330000000000000000000000000000000000000001s 0 5559 <now+0>259 1 2980974261411250178%0A%01redlock%3Ah2%3Ame1%3A2>', <now+0>283);
