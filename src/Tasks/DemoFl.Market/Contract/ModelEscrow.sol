// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

/// Escrow for model sales. An order reaches `Paid`, which releases the model, only by crediting every owner its guaranteed pay.
/// Payouts are credited and then withdrawn, so no recipient can block the others.
contract ModelEscrow {
    enum Stage { None, Offered, Training, Paid, GivenBack, Withheld }
    enum Consent { None, Invited, Accepted }

    struct Order {
        // One slot, which is never zero: the last `accept` of a block costs as much gas as the first.
        address buyer;
        Stage stage;
        uint8 trainers;
        uint8 pending;
        uint64 deadline;
        address aggregator;
        uint64 largestError;
        uint256 money;
        uint256 fee;
        uint256 minimum;
        address[] owners;
        uint256[] guaranteed;
        mapping(address => Consent) consents;
        mapping(address => bytes32) reports;
    }

    /// Keeps settlement within one transaction.
    uint256 private constant MAX_OWNERS = 100;

    mapping(uint256 => Order) private orders;
    /// Withdrawable credit.
    mapping(address => uint256) public owed;
    /// Payout by order and account; for the buyer, the refund.
    mapping(uint256 => mapping(address => uint256)) public earned;

    event Ordered(uint256 indexed id, address indexed buyer, bytes32 terms, uint256 money);
    event Settled(uint256 indexed id, Stage stage, uint64 baseline, uint64 best);
    event Credited(uint256 indexed id, address indexed to, uint256 money);

    /// Pays into escrow. The ID hashes the sender, the amount and every parameter, so an owner who derives the ID from the agreed
    /// terms accepts exactly those, and no other account can take the ID first.
    /// @param owners The trainers, then the validators.
    /// @param guaranteed Each owner's least pay if the model is sold.
    /// @param minimum Each owner's pay if the model misses `largestError`.
    /// @param fee The aggregator's pay if the model is sold.
    function order(
        bytes32 terms, address aggregator, address[] calldata owners, uint256[] calldata guaranteed,
        uint8 trainers, uint256 minimum, uint256 fee, uint64 deadline, uint64 largestError
    ) external payable {
        uint256 id = uint256(keccak256(abi.encode(msg.sender, msg.value, keccak256(msg.data))));
        Order storage o = orders[id];
        require(o.stage == Stage.None, "This order is already paid for.");
        require(deadline > block.timestamp, "The deadline has passed.");
        require(trainers > 0 && trainers < owners.length, "An order needs trainers and validators.");
        require(owners.length <= MAX_OWNERS && guaranteed.length == owners.length, "The list of owners is invalid.");
        require(aggregator != address(0) && aggregator != msg.sender, "The buyer cannot be the aggregator.");
        (o.buyer, o.stage, o.trainers, o.pending, o.deadline) = (msg.sender, Stage.Offered, trainers, uint8(owners.length), deadline);
        (o.aggregator, o.largestError, o.money, o.fee, o.minimum) = (aggregator, largestError, msg.value, fee, minimum);
        (o.owners, o.guaranteed) = (owners, guaranteed);
        invite(o);
        emit Ordered(id, msg.sender, terms, msg.value);
    }

    /// Accepts an order as an owner. Training starts once all have. Idempotent.
    function accept(uint256 id) external {
        Order storage o = open(id);
        require(o.consents[msg.sender] != Consent.None, "Only the order's owners can accept it.");
        if (o.consents[msg.sender] == Consent.Accepted) return;
        o.consents[msg.sender] = Consent.Accepted;
        if (--o.pending == 0) o.stage = Stage.Training;
    }

    /// Records a validator's results. It never pays out, so its gas does not depend on other reports in the block.
    function report(uint256 id, uint64 baseline, uint64 best, uint64[] calldata without) external {
        Order storage o = open(id);
        require(o.stage == Stage.Training && o.consents[msg.sender] == Consent.Accepted, "Only owners report, after all have accepted.");
        o.reports[msg.sender] = keccak256(abi.encode(baseline, best, without));
    }

    /// Pays out, if every validator has reported the same results as the aggregator.
    /// @param baseline Mean squared error of predicting the trainers' mean.
    /// @param best Mean squared error of the best checkpoint.
    /// @param without Each trainer's leave-one-out error at that checkpoint.
    function settle(uint256 id, uint64 baseline, uint64 best, uint64[] calldata without) external {
        Order storage o = open(id);
        require(msg.sender == o.aggregator, "Only the aggregator settles an order.");
        require(block.timestamp <= o.deadline, "The deadline has passed.");
        require(without.length == o.trainers, "Each trainer needs a leave-one-out error.");
        bytes32 results = keccak256(abi.encode(baseline, best, without));
        for (uint256 i = o.trainers; i < o.owners.length; i++) {
            require(o.reports[o.owners[i]] == results, "A validator has not reported these results.");
        }

        bool sold = best <= o.largestError;
        o.stage = sold ? Stage.Paid : Stage.Withheld;
        uint256 left = o.money - credit(id, o.aggregator, sold || o.fee < o.minimum ? o.fee : o.minimum);
        for (uint256 i = 0; i < o.owners.length; i++) left -= credit(id, o.owners[i], sold ? o.guaranteed[i] : o.minimum);
        if (sold && best < baseline) left -= shareBonus(id, left * (baseline - best) / baseline, best, without);
        credit(id, o.buyer, left);
        emit Settled(id, o.stage, baseline, best);
    }

    /// Refunds the buyer in full. The aggregator may at any time, the buyer before training, and any account after the deadline.
    function giveBack(uint256 id) external {
        Order storage o = open(id);
        require(
            msg.sender == o.aggregator || (msg.sender == o.buyer && o.stage == Stage.Offered) || block.timestamp > o.deadline,
            "The deadline has not passed."
        );
        o.stage = Stage.GivenBack;
        credit(id, o.buyer, o.money);
    }

    /// Withdraws the sender's credit.
    function fetch() external {
        uint256 money = owed[msg.sender];
        require(money > 0, "You are owed nothing.");
        owed[msg.sender] = 0;
        (bool sent, ) = msg.sender.call{value: money}("");
        require(sent, "The money could not be sent.");
    }

    function stageOf(uint256 id) external view returns (Stage) {
        return orders[id].stage;
    }

    function open(uint256 id) private view returns (Order storage o) {
        o = orders[id];
        require(o.stage == Stage.Offered || o.stage == Stage.Training, "There is no open order with these terms.");
    }

    function invite(Order storage o) private {
        uint256 committed = o.fee;
        for (uint256 i = 0; i < o.owners.length; i++) {
            address owner = o.owners[i];
            require(owner != o.buyer && owner != o.aggregator && o.consents[owner] == Consent.None, "Each account has one role.");
            require(o.guaranteed[i] >= o.minimum, "A guarantee is below the minimum reward.");
            o.consents[owner] = Consent.Invited;
            committed += o.guaranteed[i];
        }
        require(committed <= o.money, "The price does not cover the guaranteed pay.");
    }

    /// Splits the bonus by leave-one-out contribution, or equally if no trainer has any.
    function shareBonus(uint256 id, uint256 bonus, uint64 best, uint64[] calldata without) private returns (uint256 paid) {
        uint256 total = 0;
        for (uint256 i = 0; i < without.length; i++) total += without[i] > best ? without[i] - best : 0;
        for (uint256 i = 0; i < without.length; i++) {
            uint256 contribution = without[i] > best ? without[i] - best : 0;
            paid += credit(id, orders[id].owners[i], total == 0 ? bonus / without.length : bonus * contribution / total);
        }
    }

    function credit(uint256 id, address to, uint256 money) private returns (uint256) {
        owed[to] += money;
        earned[id][to] += money;
        emit Credited(id, to, money);
        return money;
    }
}
