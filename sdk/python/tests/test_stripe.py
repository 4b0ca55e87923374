from contextlib import ExitStack
from urllib.request import urlopen

import earlybird
from earlybird import v1
from programs import Node, Program
from sales import buy, create_performance, import_venue


def test_one_action_is_given_up_and_another_is_completed(connect, tmp_path):
    with ExitStack() as stack:
        stripe = Program(tmp_path)
        url = stripe.run("stripe-sim", ["--listen", "127.0.0.1:0"], {})["url"]
        stack.callback(stripe.kill)
        settings = {"payments__stripe__base_url": url, "payments__stripe__secret_key": "sk_test_simulator"}
        node = Node(tmp_path, payments__gateway="stripe", **settings)
        node.start()
        stack.callback(node.kill)
        admin, client = stack.enter_context(earlybird.Client(node.url)), connect(node.url)
        import_venue(admin, "club")
        performance = create_performance(admin, "seoul", "club", tax_rates=[v1.TaxRate(name="VAT", basis_points=1000)])

        first = buy(client.seating, client.orders, performance, "ann", [0], "ctoken_sim.action.1")
        assert first.next_action.client_secret
        assert client.orders.cancel_payment(name=first.name).decline_reason == "ACTION_NOT_COMPLETED"
        second = buy(client.seating, client.orders, performance, "ben", [1], "ctoken_sim.action.2")
        urlopen(f"{url}/sim/actions/{second.payment_intent}", b"end=complete").close()
        order = client.orders.get_order(name=second.name)
        assert (order.state, order.taxes[0].tax_minor) == (v1.Order.PAID, 4545)
