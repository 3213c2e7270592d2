-- {"kind": "counter", "name": "counter", "fence": <now-1>248681, "has_floor": false}
-- {"kind": "lock", "name": "held", "token": "5b838b8401a01774f3410a27dd04dc05", "fence": <now-1>392356, "holder": {"note": "the note", "value": "the value"}}
-- {"kind": "detached", "name": "detached", "token": "950287cc3d19edd2412543a4eb5c8ac3"}
-- {"kind": "shares", "name": "readers", "options": ["--shared"], "tokens": ["0468e62ed0ed803537163a2d6cb00bb3", "d3145dc912f2fae996d3bfeb62e64b83"]}
-- {"kind": "shares", "name": "permits", "options": ["--permits", "2"], "tokens": ["c827f6b62a375b6c898a388a899fac2e", "ab971350cabfdcc3759675e006b9dc77"]}
-- {"kind": "adopted", "name": "adopted", "token": "d4609a4f2f67b31577889c7d3fde9e52"}
-- {"kind": "agent_lease", "name": "leased", "token": "723ec90fe65badfd388630cbb1aec2fc"}
-- {"kind": "string", "name": "string"}
-- {"kind": "hash", "name": "hash"}
-- {"kind": "sorted_set", "name": "sorted_set"}
-- {"kind": "long", "name": "one-hour", "expires": true}
-- {"kind": "long", "name": "no-expiry", "expires": false}
-- {"kind": "incr", "name": "incr", "fence": <now+0>378365, "has_marker": true}
-- {"kind": "ticket", "name": "resumed", "token": "0d4f19b82cdf3f2830801cd4751c9e11", "ticket": "0.0d4f19b82cdf3f2830801cd4751c9e11.4e83325348dc4d55"}
-- {"kind": "string", "name": "noted"}
CREATE TABLE `redlock_locks` ( `name` varbinary(2100) NOT NULL, `version` bigint(20) NOT NULL, `owner` varchar(200) DEFAULT NULL, `expires` bigint(20) NOT NULL, `fence` bigint(20) NOT NULL, `more` mediumtext DEFAULT NULL, `used` bigint(20) NOT NULL, PRIMARY KEY (`name`) ) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin ROW_FORMAT=DYNAMIC;
INSERT INTO redlock_locks VALUES ('lock:adopted', <now-1>975771, 'd4609a4f2f67b31577889c7d3fde9e52', <now+540>069, 0, NULL, <now+0>077);
INSERT INTO redlock_locks VALUES ('lock:counter', <now-1>259835, NULL, 0, <now-1>248681, NULL, <now-1>352);
INSERT INTO redlock_locks VALUES ('lock:detached', <now-1>476912, '950287cc3d19edd2412543a4eb5c8ac3', <now+539>476, 0, NULL, <now-1>476);
INSERT INTO redlock_locks VALUES ('lock:hash', <now+0>215970, 'a6207dfb44d98129ff4c78f86a60a068', <now+545>769, 0, NULL, <now+0>225);
INSERT INTO redlock_locks VALUES ('lock:held', <now-1>404040, '5b838b8401a01774f3410a27dd04dc05', <now+539>404, <now-1>392356, NULL, <now-1>404);
INSERT INTO redlock_locks VALUES ('lock:incr', <now+0>378690, NULL, 0, <now+0>378365, NULL, <now+0>406);
INSERT INTO redlock_locks VALUES ('lock:leased', <now+0>151766, '723ec90fe65badfd388630cbb1aec2fc', <now+540>151, 0, NULL, <now+0>151);
INSERT INTO redlock_locks VALUES ('lock:no-expiry', <now+0>327359, 'e74c0b93bbea4018fa7dc2ca210a9bd3', <now+3155695200>348, 0, NULL, <now+0>350);
INSERT INTO redlock_locks VALUES ('lock:noted', <now+0>495843, '49893db6a5813045fdc1bec450879061', <now+546>052, 0, NULL, <now+0>546);
INSERT INTO redlock_locks VALUES ('lock:one-hour', <now+0>270228, '190854324c115212a7022187952ad19e', <now+3636>684, 0, NULL, <now+0>298);
INSERT INTO redlock_locks VALUES ('lock:permits', <now-1>765398, NULL, <now+539>867, 0, '1\npermit 1 c827f6b62a375b6c898a388a899fac2e <now+539>764\npermit 2 ab971350cabfdcc3759675e006b9dc77 <now+539>867\n', <now-1>868);
INSERT INTO redlock_locks VALUES ('lock:readers', <now-1>543760, NULL, <now+539>644, 0, '1\nreader 0468e62ed0ed803537163a2d6cb00bb3 <now+539>542\nreader d3145dc912f2fae996d3bfeb62e64b83 <now+539>644\n', <now-1>651);
INSERT INTO redlock_locks VALUES ('lock:resumed', <now+0>409453, '0d4f19b82cdf3f2830801cd4751c9e11', <now+540>409, 0, NULL, <now+0>409);
INSERT INTO redlock_locks VALUES ('lock:sorted_set', <now+0>242705, '548413a1177808d13b196539c04a6a34', <now+545>767, 0, NULL, <now+0>247);
INSERT INTO redlock_locks VALUES ('lock:string', <now+0>180406, 'a96db4110e819824d16cce03bca802b5', <now+545>695, 0, NULL, <now+0>190);
INSERT INTO redlock_locks VALUES ('redlock:adoption:5094728897949367051', <now+0>062989, '8a98df6418601b3b85827134274b65ed', <now+1146>072, 0, NULL, <now+0>070);
INSERT INTO redlock_locks VALUES ('redlock:guard', 2, '9dd20757-0c4b-11f2-aba9-02fc00000001', 0, <created>, '1 <server> cbf29ce48422232584222325cbf29ce4 1 600000 default', 0);
INSERT INTO redlock_locks VALUES ('redlock:note:0468e62ed0ed803537163a2d6cb00bb3', 2, NULL, <now+539>571, 0, 'holder1\n<now-1>556\n4938\nvm\npython3\nholder 0', <now-1>571);
INSERT INTO redlock_locks VALUES ('redlock:note:0d4f19b82cdf3f2830801cd4751c9e11', 1, NULL, <now+540>412, 0, 'holder1\n<now+0>412\n0\nvm/127.0.0.1:35950\n\n', <now+0>412);
INSERT INTO redlock_locks VALUES ('redlock:note:190854324c115212a7022187952ad19e', 2, NULL, <now+4242>698, 0, 'holder1\n<now+0>268\n0\nvm/127.0.0.1:35950\n\n\n6d65', <now+0>308);
INSERT INTO redlock_locks VALUES ('redlock:note:49893db6a5813045fdc1bec450879061', 2, NULL, <now+1080>519, 0, 'holder1\n<now+0>505\n4938\nvm\npython3\n\n6d65', <now+0>553);
INSERT INTO redlock_locks VALUES ('redlock:note:548413a1177808d13b196539c04a6a34', 1, NULL, <now+606>262, 0, 'holder1\n<now+0>241\n0\nvm/127.0.0.1:35950\n\n\n017265646c6f636b3a7a323a6d65313a37', <now+0>260);
INSERT INTO redlock_locks VALUES ('redlock:note:5b838b8401a01774f3410a27dd04dc05', 1, NULL, <now+1079>419, 0, 'holder1\n<now-1>416\n4938\nvm\npython3\nthe note\n7468652076616c7565\n<now-1>392356', <now-1>419);
INSERT INTO redlock_locks VALUES ('redlock:note:723ec90fe65badfd388630cbb1aec2fc', 1, NULL, <now+540>169, 0, 'holder1\n<now+0>160\n0\nvm/127.0.0.1:35950\n\n', <now+0>169);
INSERT INTO redlock_locks VALUES ('redlock:note:950287cc3d19edd2412543a4eb5c8ac3', 2, NULL, <now+539>483, 0, 'holder1\n<now-1>480\n4938\nvm\npython3\n', <now-1>483);
INSERT INTO redlock_locks VALUES ('redlock:note:a6207dfb44d98129ff4c78f86a60a068', 1, NULL, <now+606>238, 0, 'holder1\n<now+0>213\n0\nvm/127.0.0.1:35950\n\n\n017265646c6f636b3a68323a6d65313a32', <now+0>236);
INSERT INTO redlock_locks VALUES ('redlock:note:a96db4110e819824d16cce03bca802b5', 1, NULL, <now+606>205, 0, 'holder1\n<now+0>164\n0\nvm/127.0.0.1:35950\n\n\n6d65', <now+0>203);
INSERT INTO redlock_locks VALUES ('redlock:note:ab971350cabfdcc3759675e006b9dc77', 2, NULL, <now+539>899, 0, 'holder1\n<now-1>884\n4938\nvm\npython3\nholder 1', <now-1>899);
INSERT INTO redlock_locks VALUES ('redlock:note:c827f6b62a375b6c898a388a899fac2e', 2, NULL, <now+539>783, 0, 'holder1\n<now-1>767\n4938\nvm\npython3\nholder 0', <now-1>783);
INSERT INTO redlock_locks VALUES ('redlock:note:counter1:6328086371769135258', 1, NULL, <now+86400>397, 0, 1, <now+0>397);
INSERT INTO redlock_locks VALUES ('redlock:note:d3145dc912f2fae996d3bfeb62e64b83', 2, NULL, <now+539>676, 0, 'holder1\n<now-1>660\n4938\nvm\npython3\nholder 1', <now-1>676);
INSERT INTO redlock_locks VALUES ('redlock:note:d4609a4f2f67b31577889c7d3fde9e52', 2, NULL, <now+540>000, 0, 'holder1\n<now-1>988\n4938\nvm\npython3\n', <now+0>000);
INSERT INTO redlock_locks VALUES ('redlock:note:e74c0b93bbea4018fa7dc2ca210a9bd3', 2, NULL, <now+3155695806>362, 0, 'holder1\n<now+0>325\n0\nvm/127.0.0.1:35950\n\nhas no end\n6d65', <now+0>360);
INSERT INTO redlock_locks VALUES ('redlock:note:index10414190854324c115212a7022187952ad19e', 1, NULL, <now+3636>704, 0, '190854324c115212a7022187952ad19e00000000000000000000000000000000000000036c6f636b3a6f6e652d686f7572', <now+0>316);
INSERT INTO redlock_locks VALUES ('redlock:note:index10979e74c0b93bbea4018fa7dc2ca210a9bd3', 1, NULL, <now+3155695200>368, 0, 'e74c0b93bbea4018fa7dc2ca210a9bd300000000000000000000000000000000000000036c6f636b3a6e6f2d657870697279', <now+0>368);
INSERT INTO redlock_locks VALUES ('redlock:note:long1:190854324c115212a7022187952ad19e', 2, NULL, <now+606>322, 0, '6c6f636b3a6f6e652d686f7572', <now+0>320);
INSERT INTO redlock_locks VALUES ('redlock:note:long1:e74c0b93bbea4018fa7dc2ca210a9bd3', 2, NULL, <now+606>374, 0, '6c6f636b3a6e6f2d657870697279', <now+0>372);
INSERT INTO redlock_locks VALUES ('redlock:note:running', 2, NULL, <now+2400>364, 0, 1, <now+0>364);
INSERT INTO redlock_locks VALUES ('redlock:note:value1:190854324c115212a7022187952ad19e', <now+0>270228, NULL, <now+4242>688, 0, '<hex:000000000000000000000000000000<now+600>2680000000000000000000000000000000000000003s 3036416 36416 <now+0>268 1 17604149083113521156%0Ame>', <now+0>298);
INSERT INTO redlock_locks VALUES ('redlock:note:value1:49893db6a5813045fdc1bec450879061', <now+0>495843, NULL, <now+606>548, 0, '<hex:000000000130998689410395516022<now+546>0520000000001309986894103955160220000000004n 0 5507 <now+0>544 1 17604149083113521158%0A>', <now+0>546);
INSERT INTO redlock_locks VALUES ('redlock:note:value1:548413a1177808d13b196539c04a6a34', <now+0>242705, NULL, <now+606>249, 0, '<hex:000000000000000000000000000000<now+545>7670000000000000000000000000000000000000001s 0 5523 <now+0>241 1 17604149083113521155%0A%01redlock%3Az2%3Ame1%3A7>', <now+0>247);
INSERT INTO redlock_locks VALUES ('redlock:note:value1:a6207dfb44d98129ff4c78f86a60a068', <now+0>215970, NULL, <now+606>227, 0, '<hex:000000000000000000000000000000<now+545>7690000000000000000000000000000000000000001s 0 5545 <now+0>213 1 17604149083113521154%0A%01redlock%3Ah2%3Ame1%3A2>', <now+0>225);
INSERT INTO redlock_locks VALUES ('redlock:note:value1:a96db4110e819824d16cce03bca802b5', <now+0>180406, NULL, <now+606>192, 0, '<hex:000000000000000000000000000000<now+545>6950000000000000000000000000000000000000001s 0 5507 <now+0>164 1 17604149083113521153%0Ame>', <now+0>190);
INSERT INTO redlock_locks VALUES ('redlock:note:value1:e74c0b93bbea4018fa7dc2ca210a9bd3', <now+0>327359, NULL, <now+3155695806>352, 0, '<hex:000000000000000000000000000000<now+600>3260000000000000000000000000000000000000003s 9223372036854775807 0 <now+0>325 1 17604149083113521157%0Ame>', <now+0>350);
