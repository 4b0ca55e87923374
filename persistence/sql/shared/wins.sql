SELECT win.ballot_id, win.round, win.place, win.receipt, win.option_number, win.performance_id, application.buyer_id, application.seats
FROM ballot_win AS win JOIN ballot_application AS application ON application.ballot_id = win.ballot_id AND application.receipt = win.receipt
