-- {"kind": "counter", "name": "counter", "fence": <now-2>460243, "has_floor": false}
-- {"kind": "lock", "name": "held", "token": "a772da49ac67df8fe8acb722ed479192", "fence": <now-2>696861, "holder": {"note": "the note"}}
-- {"kind": "detached", "name": "detached", "token": "8db51b1def3777a9779f5cb469e2fbf8"}
-- {"kind": "shares", "name": "readers", "options": ["--shared"], "tokens": ["315f1d80e997c4177a353fdf2d604ed3", "529a3de2b3bf56eb460780cc42a654b7"]}
-- {"kind": "shares", "name": "permits", "options": ["--permits", "2"], "tokens": ["e2bc63e4b3e47f2072388844e73565e8", "b1453803e315ec18831d558c1457de02"]}
-- {"kind": "agent_lease", "name": "leased", "token": "21f91242536cfb57cd46576463773f3c"}
-- {"kind": "string", "name": "string"}
-- {"kind": "hash", "name": "hash"}
-- {"kind": "sorted_set", "name": "sorted_set"}
-- {"kind": "long", "name": "one-hour", "expires": true}
-- {"kind": "long", "name": "no-expiry", "expires": false}
-- {"kind": "incr", "name": "incr", "fence": <now-1>841058, "has_marker": true}
CREATE TABLE redlock_guard (id integer NOT NULL, mark text, settles bigint, CONSTRAINT redlock_guard_id_check CHECK ((id = 1)), CONSTRAINT redlock_guard_pkey PRIMARY KEY (id));
CREATE TABLE redlock_locks (name bytea NOT NULL, version bigint NOT NULL, owner text, expires bigint NOT NULL, fence bigint NOT NULL, more text, used bigint NOT NULL, CONSTRAINT redlock_locks_pkey PRIMARY KEY (name)) WITH (fillfactor='50');
CREATE TABLE redlock_notes (token text NOT NULL, note text NOT NULL, expires bigint NOT NULL, CONSTRAINT redlock_notes_pkey PRIMARY KEY (token)) WITH (fillfactor='50');
INSERT INTO redlock_guard VALUES (1, '1 <server> 5bedc133e5925f9229f8414c18c59497 1 600000 default', NULL);
INSERT INTO redlock_locks VALUES ('lock:counter', <now-2>519718, NULL, 0, <now-2>460243, NULL, <now-2>636);
INSERT INTO redlock_locks VALUES ('lock:detached', <now-2>861692, '8db51b1def3777a9779f5cb469e2fbf8', <now+538>861, 0, NULL, <now-2>861);
INSERT INTO redlock_locks VALUES ('lock:hash', <now-1>667324, 'e4d31ad2f4540324b2fbce1c161e59b6', <now+545>201, 0, NULL, <now-1>672);
INSERT INTO redlock_locks VALUES ('lock:held', <now-2>739681, 'a772da49ac67df8fe8acb722ed479192', <now+538>739, <now-2>696861, NULL, <now-2>739);
INSERT INTO redlock_locks VALUES ('lock:incr', <now-1>841279, NULL, 0, <now-1>841058, NULL, <now-1>849);
INSERT INTO redlock_locks VALUES ('lock:leased', <now-1>615691, '21f91242536cfb57cd46576463773f3c', <now+539>615, 0, NULL, <now-1>615);
INSERT INTO redlock_locks VALUES ('lock:no-expiry', <now-1>801793, 'c96738a5e9bb8227691b566a23449f92', <now+3155695199>820, 0, NULL, <now-1>820);
INSERT INTO redlock_locks VALUES ('lock:one-hour', <now-1>719700, 'b8d51b3cde0cb8b69578747e8e7f0e32', <now+3636>139, 0, NULL, <now-1>755);
INSERT INTO redlock_locks VALUES ('lock:permits', <now-1>303712, NULL, <now+539>452, 0, E'1\npermit 1 e2bc63e4b3e47f2072388844e73565e8 <now+539>300\npermit 2 b1453803e315ec18831d558c1457de02 <now+539>452\n', <now-1>452);
INSERT INTO redlock_locks VALUES ('lock:readers', <now-1>042487, NULL, <now+539>157, 0, E'1\nreader 315f1d80e997c4177a353fdf2d604ed3 <now+539>042\nreader 529a3de2b3bf56eb460780cc42a654b7 <now+539>157\n', <now-1>158);
INSERT INTO redlock_locks VALUES ('lock:sorted_set', <now-1>687890, 'de7d3498bfc00255e49e375f10f1285b', <now+545>212, 0, NULL, <now-1>700);
INSERT INTO redlock_locks VALUES ('lock:string', <now-1>638754, '6fe8e7da9c6a09e69664acae7c61e6b2', <now+545>155, 0, NULL, <now-1>648);
INSERT INTO redlock_notes VALUES ('21f91242536cfb57cd46576463773f3c', E'holder1\n<now-1>624\n28067\nvm\nredlock\n', <now+539>628);
INSERT INTO redlock_notes VALUES ('315f1d80e997c4177a353fdf2d604ed3', E'holder1\n<now-1>048\n27919\nvm\npython3\nholder 0', <now+539>051);
INSERT INTO redlock_notes VALUES ('529a3de2b3bf56eb460780cc42a654b7', E'holder1\n<now-1>164\n27919\nvm\npython3\nholder 1', <now+539>167);
INSERT INTO redlock_notes VALUES ('6fe8e7da9c6a09e69664acae7c61e6b2', E'holder1\n<now-1>625\n28067\nvm\nredlock\n\n6d65', <now+605>662);
INSERT INTO redlock_notes VALUES ('8db51b1def3777a9779f5cb469e2fbf8', E'holder1\n<now-2>869\n27919\nvm\npython3\n', <now+538>879);
INSERT INTO redlock_notes VALUES ('a772da49ac67df8fe8acb722ed479192', E'holder1\n<now-2>748\n27919\nvm\npython3\nthe note', <now+538>751);
INSERT INTO redlock_notes VALUES ('b1453803e315ec18831d558c1457de02', E'holder1\n<now-1>462\n27919\nvm\npython3\nholder 1', <now+539>474);
INSERT INTO redlock_notes VALUES ('b8d51b3cde0cb8b69578747e8e7f0e32', E'holder1\n<now-1>716\n28067\nvm\nredlock\n\n6d65', <now+4242>172);
INSERT INTO redlock_notes VALUES ('c96738a5e9bb8227691b566a23449f92', E'holder1\n<now-1>800\n28067\nvm\nredlock\nhas no end\n6d65', <now+3155695805>825);
INSERT INTO redlock_notes VALUES ('counter1:6328086371769135258', '1', <now+86399>844);
INSERT INTO redlock_notes VALUES ('de7d3498bfc00255e49e375f10f1285b', E'holder1\n<now-1>685\n28067\nvm\nredlock\n\n017265646c6f636b3a7a323a6d65313a37', <now+605>710);
INSERT INTO redlock_notes VALUES ('e2bc63e4b3e47f2072388844e73565e8', E'holder1\n<now-1>311\n27919\nvm\npython3\nholder 0', <now+539>317);
INSERT INTO redlock_notes VALUES ('e4d31ad2f4540324b2fbce1c161e59b6', E'holder1\n<now-1>664\n28067\nvm\nredlock\n\n017265646c6f636b3a68323a6d65313a32', <now+605>682);
INSERT INTO redlock_notes VALUES ('index10562b8d51b3cde0cb8b69578747e8e7f0e32', 'b8d51b3cde0cb8b69578747e8e7f0e3200000000000000000000000000000000000000036c6f636b3a6f6e652d686f7572', <now+3636>178);
INSERT INTO redlock_notes VALUES ('index10914c96738a5e9bb8227691b566a23449f92', 'c96738a5e9bb8227691b566a23449f9200000000000000000000000000000000000000036c6f636b3a6e6f2d657870697279', <now+3155695199>831);
INSERT INTO redlock_notes VALUES ('long1:b8d51b3cde0cb8b69578747e8e7f0e32', '6c6f636b3a6f6e652d686f7572', <now+605>797);
INSERT INTO redlock_notes VALUES ('long1:c96738a5e9bb8227691b566a23449f92', '6c6f636b3a6e6f2d657870697279', <now+605>837);
INSERT INTO redlock_notes VALUES ('running', '1', <now+2399>828);
INSERT INTO redlock_notes VALUES ('value1:6fe8e7da9c6a09e69664acae7c61e6b2', '<hex:000000000000000000000000000000<now+545>1550000000000000000000000000000000000000001s 0 5507 <now-1>625 1 2653869367464296449%0Ame>', <now+605>650);
INSERT INTO redlock_notes VALUES ('value1:b8d51b3cde0cb8b69578747e8e7f0e32', '<hex:000000000000000000000000000000<now+599>7190000000000000000000000000000000000000003s 3036420 36420 <now-1>716 1 2653869367464296452%0Ame>', <now+4242>149);
INSERT INTO redlock_notes VALUES ('value1:c96738a5e9bb8227691b566a23449f92', '<hex:000000000000000000000000000000<now+599>8010000000000000000000000000000000000000003s 9223372036854775807 0 <now-1>800 1 2653869367464296453%0Ame>', <now+3155695805>822);
INSERT INTO redlock_notes VALUES ('value1:de7d3498bfc00255e49e375f10f1285b', '<hex:000000000000000000000000000000<now+545>2120000000000000000000000000000000000000001s 0 5512 <now-1>685 1 2653869367464296451%0A%01redlock%3Az2%3Ame1%3A7>', <now+605>702);
INSERT INTO redlock_notes VALUES ('value1:e4d31ad2f4540324b2fbce1c161e59b6', '<hex:000000000000000000000000000000<now+545>2010000000000000000000000000000000000000001s 0 5530 <now-1>664 1 2653869367464296450%0A%01redlock%3Ah2%3Ame1%3A2>', <now+605>674);
