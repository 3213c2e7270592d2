-- {"kind": "counter", "name": "counter", "fence": <now-2>967093, "has_floor": true}
-- {"kind": "lock", "name": "held", "token": "f46b065383fa7075775b7a5a9f11e4d5", "fence": <now-1>263247, "holder": {"note": "the note", "value": "the value"}}
-- {"kind": "detached", "name": "detached", "token": "94b616eec2e8976b3b74935b9bb23424"}
-- {"kind": "shares", "name": "readers", "options": ["--shared"], "tokens": ["10cd4294ef0b535fc06b0d395218254d", "8b50089e3e3437b7a271bf00243cb00e"]}
-- {"kind": "shares", "name": "permits", "options": ["--permits", "2"], "tokens": ["04e20c60ec7ded1b519ebbe8fed9cf9f", "5877be062dfe2f1229444fedf518bb36"]}
-- {"kind": "adopted", "name": "adopted", "token": "187e33ae82158e9dcb3255381b801097"}
-- {"kind": "agent_lease", "name": "leased", "token": "0a1a4cac627955541a006f2c39635c21"}
-- {"kind": "string", "name": "string"}
-- {"kind": "hash", "name": "hash"}
-- {"kind": "sorted_set", "name": "sorted_set"}
-- {"kind": "incr", "name": "incr", "fence": <now+0>115154, "has_marker": true}
-- {"kind": "ticket", "name": "resumed", "token": "45e6f8000890ce09050d72e6750c27f2", "ticket": "0.45e6f8000890ce09050d72e6750c27f2.dfd4f30a1e46c7ae"}
CREATE TABLE redlock_guard (id integer NOT NULL, mark text, settles bigint, CONSTRAINT redlock_guard_id_check CHECK ((id = 1)), CONSTRAINT redlock_guard_pkey PRIMARY KEY (id));
CREATE TABLE redlock_locks (name bytea NOT NULL, version bigint NOT NULL, owner text, expires bigint NOT NULL, fence bigint NOT NULL, more text, used bigint NOT NULL, CONSTRAINT redlock_locks_pkey PRIMARY KEY (name)) WITH (fillfactor='50');
CREATE TABLE redlock_notes (token text NOT NULL, note text NOT NULL, expires bigint NOT NULL, CONSTRAINT redlock_notes_pkey PRIMARY KEY (token)) WITH (fillfactor='50');
INSERT INTO redlock_guard VALUES (1, '1 <server> 5bedc133e5925f9229f8414c18c59497 1 600000 default', NULL);
INSERT INTO redlock_locks VALUES ('lock:adopted', <now-1>847348, '187e33ae82158e9dcb3255381b801097', <now+539>975, 0, NULL, <now-1>981);
INSERT INTO redlock_locks VALUES ('lock:counter', <now-1>048142, NULL, 0, <now-2>967093, NULL, <now-1>194);
INSERT INTO redlock_locks VALUES ('lock:detached', <now-1>407451, '94b616eec2e8976b3b74935b9bb23424', <now+539>407, 0, NULL, <now-1>407);
INSERT INTO redlock_locks VALUES ('lock:hash', <now+0>103635, 'b5c93e4b9227242a9e5bf91b5e86d0a0', <now+545>612, 0, NULL, <now+0>105);
INSERT INTO redlock_locks VALUES ('lock:held', <now-1>312557, 'f46b065383fa7075775b7a5a9f11e4d5', <now+539>312, <now-1>263247, NULL, <now-1>312);
INSERT INTO redlock_locks VALUES ('lock:incr', <now+0>115988, NULL, 0, <now+0>115154, NULL, <now+0>120);
INSERT INTO redlock_locks VALUES ('lock:leased', <now+0>080142, '0a1a4cac627955541a006f2c39635c21', <now+540>080, 0, NULL, <now+0>080);
INSERT INTO redlock_locks VALUES ('lock:permits', <now-1>618553, NULL, <now+539>739, 0, E'1\npermit 2 04e20c60ec7ded1b519ebbe8fed9cf9f <now+539>618\npermit 1 5877be062dfe2f1229444fedf518bb36 <now+539>739\n', <now-1>741);
INSERT INTO redlock_locks VALUES ('lock:readers', <now-1>493813, NULL, <now+539>559, 0, E'1\nreader 10cd4294ef0b535fc06b0d395218254d <now+539>493\nreader 8b50089e3e3437b7a271bf00243cb00e <now+539>559\n', <now-1>560);
INSERT INTO redlock_locks VALUES ('lock:resumed', <now+0>123777, '45e6f8000890ce09050d72e6750c27f2', <now+540>123, 0, NULL, <now+0>123);
INSERT INTO redlock_locks VALUES ('lock:sorted_set', <now+0>111708, '3e66d779b68eaab50c71e9a326a7bc97', <now+545>619, 0, NULL, <now+0>112);
INSERT INTO redlock_locks VALUES ('lock:string', <now+0>090958, '68bc1ddb07b5e69d08e80b2bb2579530', <now+545>600, 0, NULL, <now+0>094);
INSERT INTO redlock_locks VALUES ('redlock:adoption:3262481876999917432', <now-1>969390, '6ec7b7555661542344152cfc7511b43d', <now+1145>977, 0, NULL, <now-1>975);
INSERT INTO redlock_notes VALUES ('04e20c60ec7ded1b519ebbe8fed9cf9f', E'holder1\n<now-1>620\n27943\nvm\npython3\nholder 0', <now+539>621);
INSERT INTO redlock_notes VALUES ('0a1a4cac627955541a006f2c39635c21', E'holder1\n<now+0>084\n0\nvm/127.0.0.1:41808\n\n', <now+540>084);
INSERT INTO redlock_notes VALUES ('10cd4294ef0b535fc06b0d395218254d', E'holder1\n<now-1>496\n27943\nvm\npython3\nholder 0', <now+539>497);
INSERT INTO redlock_notes VALUES ('187e33ae82158e9dcb3255381b801097', E'holder1\n<now-1>982\n28684\nvm\nstored_adopter\n', <now+1079>985);
INSERT INTO redlock_notes VALUES ('3e66d779b68eaab50c71e9a326a7bc97', E'holder1\n<now+0>109\n0\nvm/127.0.0.1:41808\n\n\n017265646c6f636b3a7a323a6d65313a37', <now+606>115);
INSERT INTO redlock_notes VALUES ('45e6f8000890ce09050d72e6750c27f2', E'holder1\n<now+0>141\n0\nvm/127.0.0.1:41808\n\n', <now+540>141);
INSERT INTO redlock_notes VALUES ('5877be062dfe2f1229444fedf518bb36', E'holder1\n<now-1>744\n27943\nvm\npython3\nholder 1', <now+539>746);
INSERT INTO redlock_notes VALUES ('68bc1ddb07b5e69d08e80b2bb2579530', E'holder1\n<now+0>085\n0\nvm/127.0.0.1:41808\n\n\n6d65', <now+606>100);
INSERT INTO redlock_notes VALUES ('8b50089e3e3437b7a271bf00243cb00e', E'holder1\n<now-1>564\n27943\nvm\npython3\nholder 1', <now+539>567);
INSERT INTO redlock_notes VALUES ('94b616eec2e8976b3b74935b9bb23424', E'holder1\n<now-1>411\n27943\nvm\npython3\n', <now+539>413);
INSERT INTO redlock_notes VALUES ('b5c93e4b9227242a9e5bf91b5e86d0a0', E'holder1\n<now+0>101\n0\nvm/127.0.0.1:41808\n\n\n017265646c6f636b3a68323a6d65313a32', <now+606>110);
INSERT INTO redlock_notes VALUES ('counter1:6328086371769135258', '1', <now+86400>118);
INSERT INTO redlock_notes VALUES ('f46b065383fa7075775b7a5a9f11e4d5', E'holder1\n<now-1>316\n27943\nvm\npython3\nthe note\n7468652076616c7565\n<now-1>263247', <now+1079>317);
INSERT INTO redlock_notes VALUES ('value1:3e66d779b68eaab50c71e9a326a7bc97', '<hex:000000000000000000000000000000<now+545>6190000000000000000000000000000000000000001s 0 5507 <now+0>109 1 9721768189435576323%0A%01redlock%3Az2%3Ame1%3A7>', <now+606>114);
INSERT INTO redlock_notes VALUES ('value1:68bc1ddb07b5e69d08e80b2bb2579530', '<hex:000000000000000000000000000000<now+545>6000000000000000000000000000000000000000001s 0 5507 <now+0>085 1 9721768189435576321%0Ame>', <now+606>096);
INSERT INTO redlock_notes VALUES ('value1:b5c93e4b9227242a9e5bf91b5e86d0a0', '<hex:000000000000000000000000000000<now+545>6120000000000000000000000000000000000000001s 0 5507 <now+0>101 1 9721768189435576322%0A%01redlock%3Ah2%3Ame1%3A2>', <now+606>107);
