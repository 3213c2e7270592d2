-- {"kind": "counter", "name": "counter", "fence": <now-3>815329, "has_floor": true}
-- {"kind": "lock", "name": "held", "token": "5d397172e3ae6d2eb52fc304aa825d1f", "fence": <now-2>100293, "holder": {"note": "the note", "value": "the value"}}
-- {"kind": "detached", "name": "detached", "token": "4ae9440604739eaa46fba0239b578ddd"}
-- {"kind": "shares", "name": "readers", "options": ["--shared"], "tokens": ["b366ff272b6b8510d3632ad4d1af9791", "67df8435008a565fc457621db2818250"]}
-- {"kind": "shares", "name": "permits", "options": ["--permits", "2"], "tokens": ["5e65c30848062dba318418b29222d089", "047f1c6f67bfb7192841458cc5cb19f3"]}
-- {"kind": "adopted", "name": "adopted", "token": "781ff57c1a4d30fb841ebecf7bfdbf68"}
-- {"kind": "agent_lease", "name": "leased", "token": "745e343f7dc4c48567b910274eeb6610"}
-- {"kind": "string", "name": "string"}
-- {"kind": "hash", "name": "hash"}
-- {"kind": "sorted_set", "name": "sorted_set"}
-- {"kind": "long", "name": "one-hour", "expires": true}
-- {"kind": "long", "name": "no-expiry", "expires": false}
-- {"kind": "incr", "name": "incr", "fence": <now-1>712676, "has_marker": true}
-- {"kind": "ticket", "name": "resumed", "token": "ae8fb163153890a008b1a299622aad7b", "ticket": "0.ae8fb163153890a008b1a299622aad7b.0c667a09cbdc37cf"}
-- {"kind": "string", "name": "noted"}
CREATE TABLE redlock_guard (id integer NOT NULL, mark text, settles bigint, CONSTRAINT redlock_guard_id_check CHECK ((id = 1)), CONSTRAINT redlock_guard_pkey PRIMARY KEY (id));
CREATE TABLE redlock_locks (name bytea NOT NULL, version bigint NOT NULL, owner text, expires bigint NOT NULL, fence bigint NOT NULL, more text, used bigint NOT NULL, CONSTRAINT redlock_locks_pkey PRIMARY KEY (name)) WITH (fillfactor='50');
CREATE TABLE redlock_notes (token text NOT NULL, note text NOT NULL, expires bigint NOT NULL, CONSTRAINT redlock_notes_pkey PRIMARY KEY (token)) WITH (fillfactor='50');
INSERT INTO redlock_guard VALUES (1, '1 <server> 5bedc133e5925f9229f8414c18c59497 1 600000 default', NULL);
INSERT INTO redlock_locks VALUES ('lock:adopted', <now-1>194959, '781ff57c1a4d30fb841ebecf7bfdbf68', <now+539>342, 0, NULL, <now-1>347);
INSERT INTO redlock_locks VALUES ('lock:counter', <now-3>879514, NULL, 0, <now-3>815329, NULL, <now-2>024);
INSERT INTO redlock_locks VALUES ('lock:detached', <now-2>364610, '4ae9440604739eaa46fba0239b578ddd', <now+538>364, 0, NULL, <now-2>364);
INSERT INTO redlock_locks VALUES ('lock:hash', <now-1>580297, '6115e61ecba58b82ebecc1c85f5f6409', <now+545>097, 0, NULL, <now-1>585);
INSERT INTO redlock_locks VALUES ('lock:held', <now-2>175771, '5d397172e3ae6d2eb52fc304aa825d1f', <now+538>175, <now-2>100293, NULL, <now-2>175);
INSERT INTO redlock_locks VALUES ('lock:incr', <now-1>713083, NULL, 0, <now-1>712676, NULL, <now-1>727);
INSERT INTO redlock_locks VALUES ('lock:leased', <now-1>520639, '745e343f7dc4c48567b910274eeb6610', <now+539>520, 0, NULL, <now-1>520);
INSERT INTO redlock_locks VALUES ('lock:no-expiry', <now-1>658536, '27290aee47493407f91e7f71cb8035d9', <now+3155695199>685, 0, NULL, <now-1>686);
INSERT INTO redlock_locks VALUES ('lock:noted', <now-1>920248, '602e54daf3a747bc481b679c8fdaafdb', <now+545>480, 0, NULL, <now-1>973);
INSERT INTO redlock_locks VALUES ('lock:one-hour', <now-1>606312, '92c57b53c405ddff6275ca09d88ae2aa', <now+3636>021, 0, NULL, <now-1>630);
INSERT INTO redlock_locks VALUES ('lock:permits', <now-2>916933, NULL, <now+539>069, 0, E'1\npermit 2 5e65c30848062dba318418b29222d089 <now+538>915\npermit 1 047f1c6f67bfb7192841458cc5cb19f3 <now+539>069\n', <now-1>070);
INSERT INTO redlock_locks VALUES ('lock:readers', <now-2>564356, NULL, <now+538>749, 0, E'1\nreader b366ff272b6b8510d3632ad4d1af9791 <now+538>563\nreader 67df8435008a565fc457621db2818250 <now+538>749\n', <now-2>750);
INSERT INTO redlock_locks VALUES ('lock:resumed', <now-1>730924, 'ae8fb163153890a008b1a299622aad7b', <now+539>730, 0, NULL, <now-1>730);
INSERT INTO redlock_locks VALUES ('lock:sorted_set', <now-1>595955, '5a397ec51c52011998ccee72733e74de', <now+545>106, 0, NULL, <now-1>599);
INSERT INTO redlock_locks VALUES ('lock:string', <now-1>552369, 'fc2428a0190afd1eac52cf22a10e54f4', <now+545>068, 0, NULL, <now-1>562);
INSERT INTO redlock_locks VALUES ('redlock:adoption:5651433394074703871', <now-1>331046, 'c82435530a264713eca37f6978673ca4', <now+1145>344, 0, NULL, <now-1>342);
INSERT INTO redlock_notes VALUES ('047f1c6f67bfb7192841458cc5cb19f3', E'holder1\n<now-1>076\n7621\nvm\npython3\nholder 1', <now+539>080);
INSERT INTO redlock_notes VALUES ('27290aee47493407f91e7f71cb8035d9', E'holder1\n<now-1>657\n0\nvm/127.0.0.1:60610\n\nhas no end\n6d65', <now+3155695805>694);
INSERT INTO redlock_notes VALUES ('4ae9440604739eaa46fba0239b578ddd', E'holder1\n<now-2>372\n7621\nvm\npython3\n', <now+538>381);
INSERT INTO redlock_notes VALUES ('5a397ec51c52011998ccee72733e74de', E'holder1\n<now-1>593\n0\nvm/127.0.0.1:60610\n\n\n017265646c6f636b3a7a323a6d65313a37', <now+605>604);
INSERT INTO redlock_notes VALUES ('5d397172e3ae6d2eb52fc304aa825d1f', E'holder1\n<now-2>188\n7621\nvm\npython3\nthe note\n7468652076616c7565\n<now-2>100293', <now+1078>189);
INSERT INTO redlock_notes VALUES ('5e65c30848062dba318418b29222d089', E'holder1\n<now-2>922\n7621\nvm\npython3\nholder 0', <now+538>936);
INSERT INTO redlock_notes VALUES ('602e54daf3a747bc481b679c8fdaafdb', E'holder1\n<now-1>931\n7621\nvm\npython3\n\n6d65', <now+1079>931);
INSERT INTO redlock_notes VALUES ('6115e61ecba58b82ebecc1c85f5f6409', E'holder1\n<now-1>574\n0\nvm/127.0.0.1:60610\n\n\n017265646c6f636b3a68323a6d65313a32', <now+605>589);
INSERT INTO redlock_notes VALUES ('67df8435008a565fc457621db2818250', E'holder1\n<now-2>756\n7621\nvm\npython3\nholder 1', <now+538>764);
INSERT INTO redlock_notes VALUES ('745e343f7dc4c48567b910274eeb6610', E'holder1\n<now-1>535\n0\nvm/127.0.0.1:60610\n\n', <now+539>541);
INSERT INTO redlock_notes VALUES ('781ff57c1a4d30fb841ebecf7bfdbf68', E'holder1\n<now-1>352\n7944\nvm\nadopter\n', <now+1079>352);
INSERT INTO redlock_notes VALUES ('92c57b53c405ddff6275ca09d88ae2aa', E'holder1\n<now-1>604\n0\nvm/127.0.0.1:60610\n\n\n6d65', <now+4242>034);
INSERT INTO redlock_notes VALUES ('ae8fb163153890a008b1a299622aad7b', E'holder1\n<now-1>745\n0\nvm/127.0.0.1:60610\n\n', <now+539>745);
INSERT INTO redlock_notes VALUES ('b366ff272b6b8510d3632ad4d1af9791', E'holder1\n<now-2>576\n7621\nvm\npython3\nholder 0', <now+538>579);
INSERT INTO redlock_notes VALUES ('counter1:6328086371769135258', '1', <now+86399>723);
INSERT INTO redlock_notes VALUES ('fc2428a0190afd1eac52cf22a10e54f4', E'holder1\n<now-1>544\n0\nvm/127.0.0.1:60610\n\n\n6d65', <now+605>570);
INSERT INTO redlock_notes VALUES ('index1047327290aee47493407f91e7f71cb8035d9', '27290aee47493407f91e7f71cb8035d900000000000000000000000000000000000000036c6f636b3a6e6f2d657870697279', <now+3155695199>700);
INSERT INTO redlock_notes VALUES ('index1068292c57b53c405ddff6275ca09d88ae2aa', '92c57b53c405ddff6275ca09d88ae2aa00000000000000000000000000000000000000036c6f636b3a6f6e652d686f7572', <now+3636>040);
INSERT INTO redlock_notes VALUES ('long1:27290aee47493407f91e7f71cb8035d9', '6c6f636b3a6e6f2d657870697279', <now+605>706);
INSERT INTO redlock_notes VALUES ('long1:92c57b53c405ddff6275ca09d88ae2aa', '6c6f636b3a6f6e652d686f7572', <now+605>654);
INSERT INTO redlock_notes VALUES ('running', '1', <now+2399>696);
INSERT INTO redlock_notes VALUES ('value1:27290aee47493407f91e7f71cb8035d9', '<hex:000000000000000000000000000000<now+599>6580000000000000000000000000000000000000003s 9223372036854775807 0 <now-1>657 1 675416974896922629%0Ame>', <now+3155695805>688);
INSERT INTO redlock_notes VALUES ('value1:5a397ec51c52011998ccee72733e74de', '<hex:000000000000000000000000000000<now+545>1060000000000000000000000000000000000000001s 0 5507 <now-1>593 1 675416974896922627%0A%01redlock%3Az2%3Ame1%3A7>', <now+605>601);
INSERT INTO redlock_notes VALUES ('value1:602e54daf3a747bc481b679c8fdaafdb', '<hex:000000000140002883784232452271<now+545>4800000000001400028837842324522710000000004n 0 5507 <now-1>972 1 675416974896922630%0A>', <now+605>975);
INSERT INTO redlock_notes VALUES ('value1:6115e61ecba58b82ebecc1c85f5f6409', '<hex:000000000000000000000000000000<now+545>0970000000000000000000000000000000000000001s 0 5512 <now-1>574 1 675416974896922626%0A%01redlock%3Ah2%3Ame1%3A2>', <now+605>587);
INSERT INTO redlock_notes VALUES ('value1:92c57b53c405ddff6275ca09d88ae2aa', '<hex:000000000000000000000000000000<now+599>6050000000000000000000000000000000000000003s 3036416 36416 <now-1>604 1 675416974896922628%0Ame>', <now+4242>024);
INSERT INTO redlock_notes VALUES ('value1:fc2428a0190afd1eac52cf22a10e54f4', '<hex:000000000000000000000000000000<now+545>0680000000000000000000000000000000000000001s 0 5507 <now-1>544 1 675416974896922625%0Ame>', <now+605>564);
