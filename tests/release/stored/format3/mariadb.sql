-- {"kind": "counter", "name": "counter", "fence": <now-1>592459, "has_floor": false}
-- {"kind": "lock", "name": "held", "token": "1061905ce346b309d5f9416e856268d0", "fence": <now-1>732765, "holder": {"note": "the note"}}
-- {"kind": "detached", "name": "detached", "token": "7a843b1f86d9d2a1227a320a09c84f86"}
-- {"kind": "shares", "name": "readers", "options": ["--shared"], "tokens": ["16e2f8db7ec7cce33e249f46c2796471", "dd88b2bf487a7ea787e8acf95cf5f499"]}
-- {"kind": "shares", "name": "permits", "options": ["--permits", "2"], "tokens": ["23c9016eeaa0801415f6de05b088311b", "aa9f22ddd5a03efd7be825e34a093ecc"]}
-- {"kind": "agent_lease", "name": "leased", "token": "7d80e66da472f95c8a0d395009957efb"}
-- {"kind": "string", "name": "string"}
-- {"kind": "hash", "name": "hash"}
-- {"kind": "sorted_set", "name": "sorted_set"}
-- {"kind": "long", "name": "one-hour", "expires": true}
-- {"kind": "long", "name": "no-expiry", "expires": false}
-- {"kind": "incr", "name": "incr", "fence": <now+0>397098, "has_marker": false}
CREATE TABLE `redlock_locks` ( `name` varbinary(2100) NOT NULL, `version` bigint(20) NOT NULL, `owner` varchar(200) DEFAULT NULL, `expires` bigint(20) NOT NULL, `fence` bigint(20) NOT NULL, `more` mediumtext DEFAULT NULL, `used` bigint(20) NOT NULL, PRIMARY KEY (`name`) ) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin ROW_FORMAT=DYNAMIC;
INSERT INTO redlock_locks VALUES ('lock:counter', <now-1>597470, NULL, 0, <now-1>592459, NULL, <now-1>676);
INSERT INTO redlock_locks VALUES ('lock:detached', <now-1>855879, '7a843b1f86d9d2a1227a320a09c84f86', <now+539>855, 0, NULL, <now-1>855);
INSERT INTO redlock_locks VALUES ('lock:hash', <now+0>307772, '9f1d88419bc5ae7af17b371ac213cebb', <now+545>823, 0, NULL, <now+0>313);
INSERT INTO redlock_locks VALUES ('lock:held', <now-1>739073, '1061905ce346b309d5f9416e856268d0', <now+539>739, <now-1>732765, NULL, <now-1>739);
INSERT INTO redlock_locks VALUES ('lock:incr', <now+0>397352, NULL, 0, <now+0>397098, NULL, <now+0>405);
INSERT INTO redlock_locks VALUES ('lock:leased', <now+0>262662, '7d80e66da472f95c8a0d395009957efb', <now+540>262, 0, NULL, <now+0>262);
INSERT INTO redlock_locks VALUES ('lock:no-expiry', <now+0>374445, 'ab9cf3815601b2c632e01bff5768d972', <now+600>380, 0, NULL, <now+0>381);
INSERT INTO redlock_locks VALUES ('lock:one-hour', <now+0>350651, 'd13e43523d61ba033df3c48218c294b3', <now+600>356, 0, NULL, <now+0>358);
INSERT INTO redlock_locks VALUES ('lock:permits', <now+0>083172, NULL, <now+540>153, 0, '1\npermit 2 23c9016eeaa0801415f6de05b088311b <now+540>082\npermit 1 aa9f22ddd5a03efd7be825e34a093ecc <now+540>153\n', <now+0>154);
INSERT INTO redlock_locks VALUES ('lock:readers', <now-1>937071, NULL, <now+540>014, 0, '1\nreader 16e2f8db7ec7cce33e249f46c2796471 <now+539>932\nreader dd88b2bf487a7ea787e8acf95cf5f499 <now+540>014\n', <now+0>015);
INSERT INTO redlock_locks VALUES ('lock:sorted_set', <now+0>326856, '0d8138eec8b647cfeddf77b777210b13', <now+545>843, 0, NULL, <now+0>337);
INSERT INTO redlock_locks VALUES ('lock:string', <now+0>279194, '4e3c7329bdff44886d27256120bb8650', <now+545>791, 0, NULL, <now+0>286);
INSERT INTO redlock_locks VALUES ('redlock:guard', 2, '1ec4ffb1-0c48-11f2-af4f-02fc00000001', 0, <created>, '1 <server> cbf29ce48422232584222325cbf29ce4 1 600000 default', 0);
INSERT INTO redlock_locks VALUES ('redlock:note:0d8138eec8b647cfeddf77b777210b13', 1, NULL, <now+606>346, 0, 'holder1\n<now+0>325\n6327\nvm\nredlock\n\n017265646c6f636b3a7a323a6d65313a37', <now+0>344);
INSERT INTO redlock_locks VALUES ('redlock:note:1061905ce346b309d5f9416e856268d0', 2, NULL, <now+539>755, 0, 'holder1\n<now-1>748\n6038\nvm\npython3\nthe note', <now-1>755);
INSERT INTO redlock_locks VALUES ('redlock:note:16e2f8db7ec7cce33e249f46c2796471', 2, NULL, <now+539>952, 0, 'holder1\n<now-1>943\n6038\nvm\npython3\nholder 0', <now-1>952);
INSERT INTO redlock_locks VALUES ('redlock:note:225a42ec91a76222cd1f54f200ba55ed', 2, NULL, <now+539>603, 0, 'holder1\n<now-1>601\n6038\nvm\npython3\n', <now-1>603);
INSERT INTO redlock_locks VALUES ('redlock:note:23c9016eeaa0801415f6de05b088311b', 2, NULL, <now+540>094, 0, 'holder1\n<now+0>088\n6038\nvm\npython3\nholder 0', <now+0>094);
INSERT INTO redlock_locks VALUES ('redlock:note:4e3c7329bdff44886d27256120bb8650', 1, NULL, <now+606>294, 0, 'holder1\n<now+0>269\n6327\nvm\nredlock\n\n6d65', <now+0>292);
INSERT INTO redlock_locks VALUES ('redlock:note:7a843b1f86d9d2a1227a320a09c84f86', 2, NULL, <now+539>866, 0, 'holder1\n<now-1>859\n6038\nvm\npython3\n', <now-1>866);
INSERT INTO redlock_locks VALUES ('redlock:note:7d80e66da472f95c8a0d395009957efb', 1, NULL, <now+540>271, 0, 'holder1\n<now+0>268\n6327\nvm\nredlock\n', <now+0>271);
INSERT INTO redlock_locks VALUES ('redlock:note:9f1d88419bc5ae7af17b371ac213cebb', 1, NULL, <now+606>322, 0, 'holder1\n<now+0>301\n6327\nvm\nredlock\n\n017265646c6f636b3a68323a6d65313a32', <now+0>320);
INSERT INTO redlock_locks VALUES ('redlock:note:aa9f22ddd5a03efd7be825e34a093ecc', 2, NULL, <now+540>168, 0, 'holder1\n<now+0>160\n6038\nvm\npython3\nholder 1', <now+0>168);
INSERT INTO redlock_locks VALUES ('redlock:note:ab9cf3815601b2c632e01bff5768d972', 1, NULL, <now+606>388, 0, 'holder1\n<now+0>373\n6327\nvm\nredlock\nhas no end\n6d65', <now+0>386);
INSERT INTO redlock_locks VALUES ('redlock:note:d13e43523d61ba033df3c48218c294b3', 1, NULL, <now+606>366, 0, 'holder1\n<now+0>349\n6327\nvm\nredlock\n\n6d65', <now+0>364);
INSERT INTO redlock_locks VALUES ('redlock:note:dd88b2bf487a7ea787e8acf95cf5f499', 2, NULL, <now+540>028, 0, 'holder1\n<now+0>020\n6038\nvm\npython3\nholder 1', <now+0>028);
INSERT INTO redlock_locks VALUES ('redlock:note:long1:ab9cf3815601b2c632e01bff5768d972', 1, NULL, <now+606>394, 0, '6c6f636b3a6e6f2d657870697279', <now+0>392);
INSERT INTO redlock_locks VALUES ('redlock:note:long1:d13e43523d61ba033df3c48218c294b3', 1, NULL, <now+606>370, 0, '6c6f636b3a6f6e652d686f7572', <now+0>368);
INSERT INTO redlock_locks VALUES ('redlock:note:value1:0d8138eec8b647cfeddf77b777210b13', <now+0>326856, NULL, <now+606>339, 0, '<hex:000000000000000000000000000000<now+545>8430000000000000000000000000000000000000001s 0 5507 <now+0>325 1 12001556075900829699%0A%01redlock%3Az2%3Ame1%3A7>', <now+0>337);
INSERT INTO redlock_locks VALUES ('redlock:note:value1:4e3c7329bdff44886d27256120bb8650', <now+0>279194, NULL, <now+606>288, 0, '<hex:000000000000000000000000000000<now+545>7910000000000000000000000000000000000000001s 0 5507 <now+0>269 1 12001556075900829697%0Ame>', <now+0>286);
INSERT INTO redlock_locks VALUES ('redlock:note:value1:9f1d88419bc5ae7af17b371ac213cebb', <now+0>307772, NULL, <now+606>315, 0, '<hex:000000000000000000000000000000<now+545>8230000000000000000000000000000000000000001s 0 5511 <now+0>301 1 12001556075900829698%0A%01redlock%3Ah2%3Ame1%3A2>', <now+0>313);
INSERT INTO redlock_locks VALUES ('redlock:note:value1:ab9cf3815601b2c632e01bff5768d972', <now+0>374445, NULL, <now+606>383, 0, '<hex:000000000000000000000000000000<now+600>3800000000000000000000000000000000000000001s 9223372036854775807 0 <now+0>373 1 12001556075900829701%0Ame>', <now+0>381);
INSERT INTO redlock_locks VALUES ('redlock:note:value1:d13e43523d61ba033df3c48218c294b3', <now+0>350651, NULL, <now+606>360, 0, '<hex:000000000000000000000000000000<now+600>3560000000000000000000000000000000000000001s 3036416 36416 <now+0>349 1 12001556075900829700%0Ame>', <now+0>358);
