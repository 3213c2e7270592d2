-- {"kind": "counter", "name": "counter", "fence": <now-2>920923, "has_floor": false}
-- {"kind": "lock", "name": "held", "token": "47febc93593267a6cb7990e987ab0fb3", "fence": <now-1>219288, "holder": {"note": "the note"}}
-- {"kind": "detached", "name": "detached", "token": "610c0e2ce87b3bda2d573f202ac74638"}
-- {"kind": "shares", "name": "readers", "options": ["--shared"], "tokens": ["fcf6cb5e26e1235dd316b94e97cb6b81", "99f76368db3a1784901e5283a1706313"]}
-- {"kind": "shares", "name": "permits", "options": ["--permits", "2"], "tokens": ["ab2b5440c8d8e23e1612cb813146a658", "194403faa52f662edf541c957bc2cce1"]}
-- {"kind": "agent_lease", "name": "leased", "token": "cb071ff075102a0a2689f861fc8feb6a"}
-- {"kind": "string", "name": "string"}
-- {"kind": "hash", "name": "hash"}
-- {"kind": "sorted_set", "name": "sorted_set"}
-- {"kind": "long", "name": "one-hour", "expires": true}
-- {"kind": "long", "name": "no-expiry", "expires": false}
-- {"kind": "incr", "name": "incr", "fence": <now+0>064574, "has_marker": false}
CREATE TABLE redlock_guard (id integer NOT NULL, mark text, settles bigint, CONSTRAINT redlock_guard_id_check CHECK ((id = 1)), CONSTRAINT redlock_guard_pkey PRIMARY KEY (id));
CREATE TABLE redlock_locks (name bytea NOT NULL, version bigint NOT NULL, owner text, expires bigint NOT NULL, fence bigint NOT NULL, more text, used bigint NOT NULL, CONSTRAINT redlock_locks_pkey PRIMARY KEY (name)) WITH (fillfactor='50');
CREATE TABLE redlock_notes (token text NOT NULL, note text NOT NULL, expires bigint NOT NULL, CONSTRAINT redlock_notes_pkey PRIMARY KEY (token)) WITH (fillfactor='50');
INSERT INTO redlock_guard VALUES (1, '1 <server> 5bedc133e5925f9229f8414c18c59497 1 600000 default', NULL);
INSERT INTO redlock_locks VALUES ('lock:counter', <now-1>016501, NULL, 0, <now-2>920923, NULL, <now-1>152);
INSERT INTO redlock_locks VALUES ('lock:detached', <now-1>387700, '610c0e2ce87b3bda2d573f202ac74638', <now+539>387, 0, NULL, <now-1>387);
INSERT INTO redlock_locks VALUES ('lock:hash', <now-1>990514, '052984e4adefa6a1a04b4d43ef9cfe3a', <now+545>500, 0, NULL, <now-1>993);
INSERT INTO redlock_locks VALUES ('lock:held', <now-1>258579, '47febc93593267a6cb7990e987ab0fb3', <now+539>258, <now-1>219288, NULL, <now-1>258);
INSERT INTO redlock_locks VALUES ('lock:incr', <now+0>064685, NULL, 0, <now+0>064574, NULL, <now+0>068);
INSERT INTO redlock_locks VALUES ('lock:leased', <now-1>955678, 'cb071ff075102a0a2689f861fc8feb6a', <now+539>955, 0, NULL, <now-1>955);
INSERT INTO redlock_locks VALUES ('lock:no-expiry', <now+0>035156, '1f642d0c06e4c5b07ca0b206fcfcf586', <now+3155695200>044, 0, NULL, <now+0>045);
INSERT INTO redlock_locks VALUES ('lock:one-hour', <now+0>005413, '730241dbd7e27a56a067be54c16efe05', <now+3636>418, 0, NULL, <now+0>020);
INSERT INTO redlock_locks VALUES ('lock:permits', <now-1>716936, NULL, <now+539>849, 0, E'1\npermit 1 ab2b5440c8d8e23e1612cb813146a658 <now+539>716\npermit 2 194403faa52f662edf541c957bc2cce1 <now+539>849\n', <now-1>849);
INSERT INTO redlock_locks VALUES ('lock:readers', <now-1>517897, NULL, <now+539>616, 0, E'1\nreader fcf6cb5e26e1235dd316b94e97cb6b81 <now+539>517\nreader 99f76368db3a1784901e5283a1706313 <now+539>616\n', <now-1>618);
INSERT INTO redlock_locks VALUES ('lock:sorted_set', <now-1>998274, '9f5e14bbdfcd41de59aa76fd0035f2bc', <now+545>506, 0, NULL, <now-1>999);
INSERT INTO redlock_locks VALUES ('lock:string', <now-1>973668, 'bf0c2fc02f6091792458382fe86851a5', <now+545>487, 0, NULL, <now-1>980);
INSERT INTO redlock_notes VALUES ('052984e4adefa6a1a04b4d43ef9cfe3a', E'holder1\n<now-1>989\n17741\nvm\nredlock\n\n017265646c6f636b3a68323a6d65313a32', <now+605>997);
INSERT INTO redlock_notes VALUES ('194403faa52f662edf541c957bc2cce1', E'holder1\n<now-1>854\n17595\nvm\npython3\nholder 1', <now+539>856);
INSERT INTO redlock_notes VALUES ('1f642d0c06e4c5b07ca0b206fcfcf586', E'holder1\n<now+0>034\n17741\nvm\nredlock\nhas no end\n6d65', <now+3155695806>051);
INSERT INTO redlock_notes VALUES ('47febc93593267a6cb7990e987ab0fb3', E'holder1\n<now-1>263\n17595\nvm\npython3\nthe note', <now+539>275);
INSERT INTO redlock_notes VALUES ('610c0e2ce87b3bda2d573f202ac74638', E'holder1\n<now-1>396\n17595\nvm\npython3\n', <now+539>399);
INSERT INTO redlock_notes VALUES ('730241dbd7e27a56a067be54c16efe05', E'holder1\n<now+0>001\n17741\nvm\nredlock\n\n6d65', <now+4242>423);
INSERT INTO redlock_notes VALUES ('8c6a4378c2cc50ed27961f3c190a901a', E'holder1\n<now-1>028\n17595\nvm\npython3\n', <now+539>044);
INSERT INTO redlock_notes VALUES ('99f76368db3a1784901e5283a1706313', E'holder1\n<now-1>630\n17595\nvm\npython3\nholder 1', <now+539>635);
INSERT INTO redlock_notes VALUES ('9f5e14bbdfcd41de59aa76fd0035f2bc', E'holder1\n<now-1>997\n17741\nvm\nredlock\n\n017265646c6f636b3a7a323a6d65313a37', <now+606>002);
INSERT INTO redlock_notes VALUES ('ab2b5440c8d8e23e1612cb813146a658', E'holder1\n<now-1>720\n17595\nvm\npython3\nholder 0', <now+539>727);
INSERT INTO redlock_notes VALUES ('bf0c2fc02f6091792458382fe86851a5', E'holder1\n<now-1>967\n17741\nvm\nredlock\n\n6d65', <now+605>985);
INSERT INTO redlock_notes VALUES ('cb071ff075102a0a2689f861fc8feb6a', E'holder1\n<now-1>965\n17741\nvm\nredlock\n', <now+539>966);
INSERT INTO redlock_notes VALUES ('fcf6cb5e26e1235dd316b94e97cb6b81', E'holder1\n<now-1>528\n17595\nvm\npython3\nholder 0', <now+539>531);
INSERT INTO redlock_notes VALUES ('index103901f642d0c06e4c5b07ca0b206fcfcf586', '1f642d0c06e4c5b07ca0b206fcfcf58600000000000000000000000000000000000000036c6f636b3a6e6f2d657870697279', <now+3155695200>052);
INSERT INTO redlock_notes VALUES ('index10517730241dbd7e27a56a067be54c16efe05', '730241dbd7e27a56a067be54c16efe0500000000000000000000000000000000000000036c6f636b3a6f6e652d686f7572', <now+3636>427);
INSERT INTO redlock_notes VALUES ('long1:1f642d0c06e4c5b07ca0b206fcfcf586', '6c6f636b3a6e6f2d657870697279', <now+606>058);
INSERT INTO redlock_notes VALUES ('long1:730241dbd7e27a56a067be54c16efe05', '6c6f636b3a6f6e652d686f7572', <now+606>033);
INSERT INTO redlock_notes VALUES ('running', '1', <now+2400>051);
INSERT INTO redlock_notes VALUES ('value1:052984e4adefa6a1a04b4d43ef9cfe3a', '<hex:000000000000000000000000000000<now+545>5000000000000000000000000000000000000000001s 0 5507 <now-1>989 1 14690476710122487810%0A%01redlock%3Ah2%3Ame1%3A2>', <now+605>995);
INSERT INTO redlock_notes VALUES ('value1:1f642d0c06e4c5b07ca0b206fcfcf586', '<hex:000000000000000000000000000000<now+600>0350000000000000000000000000000000000000003s 9223372036854775807 0 <now+0>034 1 14690476710122487813%0Ame>', <now+3155695806>047);
INSERT INTO redlock_notes VALUES ('value1:730241dbd7e27a56a067be54c16efe05', '<hex:000000000000000000000000000000<now+600>0020000000000000000000000000000000000000003s 3036416 36416 <now+0>001 1 14690476710122487812%0Ame>', <now+4242>420);
INSERT INTO redlock_notes VALUES ('value1:9f5e14bbdfcd41de59aa76fd0035f2bc', '<hex:000000000000000000000000000000<now+545>5060000000000000000000000000000000000000001s 0 5507 <now-1>997 1 14690476710122487811%0A%01redlock%3Az2%3Ame1%3A7>', <now+606>001);
INSERT INTO redlock_notes VALUES ('value1:bf0c2fc02f6091792458382fe86851a5', '<hex:000000000000000000000000000000<now+545>4870000000000000000000000000000000000000001s 0 5507 <now-1>967 1 14690476710122487809%0Ame>', <now+605>982);
