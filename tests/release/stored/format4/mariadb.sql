-- {"kind": "counter", "name": "counter", "fence": <now-1>096689, "has_floor": false}
-- {"kind": "lock", "name": "held", "token": "51f942828ebe8d448345714e48361251", "fence": <now-1>259938, "holder": {"note": "the note"}}
-- {"kind": "detached", "name": "detached", "token": "e78e76520e6150040c01f00689a42a95"}
-- {"kind": "shares", "name": "readers", "options": ["--shared"], "tokens": ["c1efb738429653153d0358cb23e88474", "34d5f0e4b19e97394774055c156df20e"]}
-- {"kind": "shares", "name": "permits", "options": ["--permits", "2"], "tokens": ["fda80114c47320e6ef8a70546bf610e4", "c5ddacc57345c837172556a7824aa369"]}
-- {"kind": "agent_lease", "name": "leased", "token": "987687a111a266d74299a8ba75f4449d"}
-- {"kind": "string", "name": "string"}
-- {"kind": "hash", "name": "hash"}
-- {"kind": "sorted_set", "name": "sorted_set"}
-- {"kind": "long", "name": "one-hour", "expires": true}
-- {"kind": "long", "name": "no-expiry", "expires": false}
-- {"kind": "incr", "name": "incr", "fence": <now+0>398694, "has_marker": false}
CREATE TABLE `redlock_locks` ( `name` varbinary(2100) NOT NULL, `version` bigint(20) NOT NULL, `owner` varchar(200) DEFAULT NULL, `expires` bigint(20) NOT NULL, `fence` bigint(20) NOT NULL, `more` mediumtext DEFAULT NULL, `used` bigint(20) NOT NULL, PRIMARY KEY (`name`) ) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin ROW_FORMAT=DYNAMIC;
INSERT INTO redlock_locks VALUES ('lock:counter', <now-1>109556, NULL, 0, <now-1>096689, NULL, <now-1>199);
INSERT INTO redlock_locks VALUES ('lock:detached', <now-1>388860, 'e78e76520e6150040c01f00689a42a95', <now+539>388, 0, NULL, <now-1>388);
INSERT INTO redlock_locks VALUES ('lock:hash', <now+0>136135, '7c983c523c4699695515d0e71b06d735', <now+545>771, 0, NULL, <now+0>152);
INSERT INTO redlock_locks VALUES ('lock:held', <now-1>268040, '51f942828ebe8d448345714e48361251', <now+539>268, <now-1>259938, NULL, <now-1>268);
INSERT INTO redlock_locks VALUES ('lock:incr', <now+0>398872, NULL, 0, <now+0>398694, NULL, <now+0>403);
INSERT INTO redlock_locks VALUES ('lock:leased', <now+0>035499, '987687a111a266d74299a8ba75f4449d', <now+540>035, 0, NULL, <now+0>035);
INSERT INTO redlock_locks VALUES ('lock:no-expiry', <now+0>347042, 'cd44454a533ebb08f7662a5f179ed9ac', <now+3155695200>371, 0, NULL, <now+0>373);
INSERT INTO redlock_locks VALUES ('lock:one-hour', <now+0>259739, '6c507850eb41acd2aa3367e91b10f6bb', <now+3636>750, 0, NULL, <now+0>319);
INSERT INTO redlock_locks VALUES ('lock:permits', <now-1>773314, NULL, <now+539>891, 0, '1\npermit 1 fda80114c47320e6ef8a70546bf610e4 <now+539>771\npermit 2 c5ddacc57345c837172556a7824aa369 <now+539>891\n', <now-1>892);
INSERT INTO redlock_locks VALUES ('lock:readers', <now-1>516898, NULL, <now+539>641, 0, '1\nreader c1efb738429653153d0358cb23e88474 <now+539>511\nreader 34d5f0e4b19e97394774055c156df20e <now+539>641\n', <now-1>642);
INSERT INTO redlock_locks VALUES ('lock:sorted_set', <now+0>188138, 'ecde1922790e20b840d170884873d8bd', <now+545>786, 0, NULL, <now+0>207);
INSERT INTO redlock_locks VALUES ('lock:string', <now+0>075816, '9d129582bd99d1c8c9e92e30eae08aab', <now+545>589, 0, NULL, <now+0>091);
INSERT INTO redlock_locks VALUES ('redlock:guard', 2, '6e0a6277-0c49-11f2-84a2-02fc00000001', 0, <created>, '1 <server> cbf29ce48422232584222325cbf29ce4 1 600000 default', 0);
INSERT INTO redlock_locks VALUES ('redlock:note:2ca4f80103162f76aa6aa3511e93acd4', 2, NULL, <now+539>130, 0, 'holder1\n<now-1>115\n17595\nvm\npython3\n', <now-1>130);
INSERT INTO redlock_locks VALUES ('redlock:note:34d5f0e4b19e97394774055c156df20e', 2, NULL, <now+539>663, 0, 'holder1\n<now-1>656\n17595\nvm\npython3\nholder 1', <now-1>663);
INSERT INTO redlock_locks VALUES ('redlock:note:51f942828ebe8d448345714e48361251', 2, NULL, <now+539>292, 0, 'holder1\n<now-1>280\n17595\nvm\npython3\nthe note', <now-1>292);
INSERT INTO redlock_locks VALUES ('redlock:note:6c507850eb41acd2aa3367e91b10f6bb', 2, NULL, <now+4242>766, 0, 'holder1\n<now+0>252\n17968\nvm\nredlock\n\n6d65', <now+0>327);
INSERT INTO redlock_locks VALUES ('redlock:note:7c983c523c4699695515d0e71b06d735', 1, NULL, <now+606>172, 0, 'holder1\n<now+0>134\n17968\nvm\nredlock\n\n017265646c6f636b3a68323a6d65313a32', <now+0>170);
INSERT INTO redlock_locks VALUES ('redlock:note:987687a111a266d74299a8ba75f4449d', 1, NULL, <now+540>047, 0, 'holder1\n<now+0>044\n17968\nvm\nredlock\n', <now+0>047);
INSERT INTO redlock_locks VALUES ('redlock:note:9d129582bd99d1c8c9e92e30eae08aab', 1, NULL, <now+606>125, 0, 'holder1\n<now+0>045\n17968\nvm\nredlock\n\n6d65', <now+0>123);
INSERT INTO redlock_locks VALUES ('redlock:note:c1efb738429653153d0358cb23e88474', 2, NULL, <now+539>532, 0, 'holder1\n<now-1>520\n17595\nvm\npython3\nholder 0', <now-1>532);
INSERT INTO redlock_locks VALUES ('redlock:note:c5ddacc57345c837172556a7824aa369', 2, NULL, <now+539>908, 0, 'holder1\n<now-1>900\n17595\nvm\npython3\nholder 1', <now-1>908);
INSERT INTO redlock_locks VALUES ('redlock:note:cd44454a533ebb08f7662a5f179ed9ac', 2, NULL, <now+3155695806>378, 0, 'holder1\n<now+0>345\n17968\nvm\nredlock\nhas no end\n6d65', <now+0>376);
INSERT INTO redlock_locks VALUES ('redlock:note:e78e76520e6150040c01f00689a42a95', 2, NULL, <now+539>415, 0, 'holder1\n<now-1>392\n17595\nvm\npython3\n', <now-1>415);
INSERT INTO redlock_locks VALUES ('redlock:note:ecde1922790e20b840d170884873d8bd', 1, NULL, <now+606>234, 0, 'holder1\n<now+0>182\n17968\nvm\nredlock\n\n017265646c6f636b3a7a323a6d65313a37', <now+0>232);
INSERT INTO redlock_locks VALUES ('redlock:note:fda80114c47320e6ef8a70546bf610e4', 2, NULL, <now+539>796, 0, 'holder1\n<now-1>788\n17595\nvm\npython3\nholder 0', <now-1>796);
INSERT INTO redlock_locks VALUES ('redlock:note:index10428cd44454a533ebb08f7662a5f179ed9ac', 1, NULL, <now+3155695200>383, 0, 'cd44454a533ebb08f7662a5f179ed9ac00000000000000000000000000000000000000036c6f636b3a6e6f2d657870697279', <now+0>383);
INSERT INTO redlock_locks VALUES ('redlock:note:index106996c507850eb41acd2aa3367e91b10f6bb', 1, NULL, <now+3636>768, 0, '6c507850eb41acd2aa3367e91b10f6bb00000000000000000000000000000000000000036c6f636b3a6f6e652d686f7572', <now+0>331);
INSERT INTO redlock_locks VALUES ('redlock:note:long1:6c507850eb41acd2aa3367e91b10f6bb', 2, NULL, <now+606>341, 0, '6c6f636b3a6f6e652d686f7572', <now+0>339);
INSERT INTO redlock_locks VALUES ('redlock:note:long1:cd44454a533ebb08f7662a5f179ed9ac', 2, NULL, <now+606>388, 0, '6c6f636b3a6e6f2d657870697279', <now+0>386);
INSERT INTO redlock_locks VALUES ('redlock:note:running', 2, NULL, <now+2400>377, 0, 1, <now+0>377);
INSERT INTO redlock_locks VALUES ('redlock:note:value1:6c507850eb41acd2aa3367e91b10f6bb', <now+0>259739, NULL, <now+4242>758, 0, '<hex:000000000000000000000000000000<now+600>2530000000000000000000000000000000000000003s 3036497 36497 <now+0>252 1 5974653096213610500%0Ame>', <now+0>319);
INSERT INTO redlock_locks VALUES ('redlock:note:value1:7c983c523c4699695515d0e71b06d735', <now+0>136135, NULL, <now+606>154, 0, '<hex:000000000000000000000000000000<now+545>7710000000000000000000000000000000000000001s 0 5624 <now+0>134 1 5974653096213610498%0A%01redlock%3Ah2%3Ame1%3A2>', <now+0>152);
INSERT INTO redlock_locks VALUES ('redlock:note:value1:9d129582bd99d1c8c9e92e30eae08aab', <now+0>075816, NULL, <now+606>093, 0, '<hex:000000000000000000000000000000<now+545>5890000000000000000000000000000000000000001s 0 5507 <now+0>045 1 5974653096213610497%0Ame>', <now+0>091);
INSERT INTO redlock_locks VALUES ('redlock:note:value1:cd44454a533ebb08f7662a5f179ed9ac', <now+0>347042, NULL, <now+3155695806>375, 0, '<hex:000000000000000000000000000000<now+600>3520000000000000000000000000000000000000003s 9223372036854775807 0 <now+0>345 1 5974653096213610501%0Ame>', <now+0>373);
INSERT INTO redlock_locks VALUES ('redlock:note:value1:ecde1922790e20b840d170884873d8bd', <now+0>188138, NULL, <now+606>209, 0, '<hex:000000000000000000000000000000<now+545>7860000000000000000000000000000000000000001s 0 5582 <now+0>182 1 5974653096213610499%0A%01redlock%3Az2%3Ame1%3A7>', <now+0>207);
