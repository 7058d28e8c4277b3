// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

/// Keeps what a buyer pays for a model, and pays it out once, by how much better each owner's data made the model.
/// Whatever is paid or given back is first owed: everybody fetches it, so that nobody can hold up others.
contract ModelMarket {
    enum Stage { None, Offered, Training, Paid, GivenBack }

    struct Model {
        address buyer;
        address aggregator;
        Stage stage;
        bool legacy;
        uint16 validatorsPart;
        uint16 aggregatorPart;
        uint64 deadline;
        uint256 money;
        uint256 largestError;
        bytes32 terms;
        address[] trainers;
        address[] validators;
        uint256 accepted;
        uint256 agreed;
    }

    /// Parts are in hundredths of a percent.
    uint256 private constant WHOLE = 10_000;

    /// So that paying everybody fits into one transaction.
    uint256 private constant MOST_OWNERS = 200;

    uint256 public count;
    mapping(address => uint256) public owed;
    mapping(uint256 => Model) private models;

    /// The model that was ordered by these terms: once, whoever sends the order again.
    mapping(bytes32 => uint256) public modelBy;

    /// What each owner said of its data before the training: validators cannot choose them afterwards.
    mapping(uint256 => mapping(address => bytes32)) public dataOf;

    /// What each validator and the aggregator found.
    mapping(uint256 => mapping(address => bytes32)) private found;

    /// What somebody got for a model; for its buyer, what came back.
    mapping(uint256 => mapping(address => uint256)) public earned;

    event Ordered(uint256 indexed id, address indexed buyer, uint256 money);
    event Started(uint256 indexed id);
    event Checked(uint256 indexed id, uint256 step, uint256 meanError);
    event Paid(uint256 indexed id, address indexed to, uint256 money);
    event GivenBack(uint256 indexed id, uint256 money);

    /// Orders a model. The money is everything that it may cost.
    /// @param terms A hash of all that the owners agree to: columns, steps, key, purpose.
    /// @param largestError Owners who train are paid for a model of this mean squared error or less.
    /// @param legacy Pays as DeltaML did in 2019.
    function order(
        bytes32 terms, address aggregator, address[] calldata trainers, address[] calldata validators,
        uint16 validatorsPart, uint16 aggregatorPart, uint64 deadline, uint256 largestError, bool legacy
    ) external payable returns (uint256 id) {
        require(msg.value > 0, "A model costs something.");
        require(deadline > block.timestamp, "The deadline is over.");
        require(uint256(validatorsPart) + aggregatorPart <= WHOLE, "The parts are more than the whole.");
        require(trainers.length > 0 && validators.length > 0, "A model needs owners who train, and others who check it.");
        require(trainers.length + validators.length <= MOST_OWNERS, "There are too many owners.");
        require(modelBy[terms] == 0, "These terms were ordered already.");
        modelBy[terms] = id = ++count;
        Model storage model = models[id];
        (model.buyer, model.aggregator, model.stage, model.legacy) = (msg.sender, aggregator, Stage.Offered, legacy);
        (model.validatorsPart, model.aggregatorPart, model.deadline) = (validatorsPart, aggregatorPart, deadline);
        (model.money, model.largestError, model.terms) = (msg.value, largestError, terms);
        (model.trainers, model.validators) = (trainers, validators);
        require(aggregator != address(0) && aggregator != msg.sender, "A buyer cannot be the aggregator.");
        for (uint256 i = 0; i < trainers.length + validators.length; i++) {
            address owner = i < trainers.length ? trainers[i] : validators[i - trainers.length];
            require(owner != address(0) && owner != msg.sender && owner != aggregator, "An owner cannot be the buyer or the aggregator.");
            require(found[id][owner] == 0, "Each owner has one role.");
            found[id][owner] = bytes32(uint256(1));
        }
        emit Ordered(id, msg.sender, msg.value);
    }

    /// An owner agrees to the terms, and to data that it cannot change any more. Once all have, training starts.
    function accept(uint256 id, bytes32 terms, bytes32 data) external {
        Model storage model = models[id];
        require(model.stage == Stage.Offered, "The model is not on offer.");
        require(block.timestamp <= model.deadline, "The deadline is over.");
        require(found[id][msg.sender] != 0, "Only owners who were asked can accept.");
        require(model.terms == terms, "The terms are others.");
        require(data != 0 && dataOf[id][msg.sender] == 0, "Data are named once.");
        dataOf[id][msg.sender] = data;
        if (++model.accepted == model.trainers.length + model.validators.length) {
            model.stage = Stage.Training;
            emit Started(id);
        }
    }

    /// Tells how good the model is by now.
    function check(uint256 id, uint256 step, uint256 meanError) external {
        Model storage model = models[id];
        require(model.stage == Stage.Training, "The model is not being trained.");
        require(msg.sender == model.aggregator, "Only the aggregator tells errors.");
        emit Checked(id, step, meanError);
    }

    /// What the aggregator and each validator found. As soon as all say the same, everybody is paid.
    /// @param first The mean squared error before the training.
    /// @param last The same after it.
    /// @param others For each owner who trained, the error of the model without that owner; by the rule of 2019, of the model of that owner alone.
    function finish(uint256 id, uint256 first, uint256 last, uint256[] calldata others) external {
        Model storage model = models[id];
        require(model.stage == Stage.Training, "The model is not being trained.");
        require(block.timestamp <= model.deadline, "The deadline is over.");
        require(others.length == model.trainers.length, "There must be an error for each owner who trained.");
        bytes32 said = keccak256(abi.encode(first, last, others));
        require(msg.sender == model.aggregator || isValidator(model, msg.sender), "Only the aggregator and validators finish a model.");
        found[id][msg.sender] = said;
        if (found[id][model.aggregator] != said) return;
        for (uint256 i = 0; i < model.validators.length; i++) {
            if (found[id][model.validators[i]] != said) return;
        }
        model.stage = Stage.Paid;
        pay(id, model, first, last, others);
    }

    /// Gives the buyer everything back, once the deadline is over, or before anybody trained.
    function giveBack(uint256 id) external {
        Model storage model = models[id];
        require(model.stage == Stage.Offered || model.stage == Stage.Training, "There is nothing to give back.");
        require(block.timestamp > model.deadline || (model.stage == Stage.Offered && msg.sender == model.buyer), "The deadline is not over.");
        model.stage = Stage.GivenBack;
        back(id, model.buyer, model.money);
    }

    /// Fetches what one is owed.
    function fetch() external {
        uint256 money = owed[msg.sender];
        require(money > 0, "You are owed nothing.");
        owed[msg.sender] = 0;
        (bool isSent, ) = msg.sender.call{value: money}("");
        require(isSent, "The money could not be sent.");
    }

    function stageOf(uint256 id) external view returns (Stage) {
        return models[id].stage;
    }

    /// What an owner must know of an offer before it agrees.
    function offerOf(uint256 id) external view returns (address buyer, address aggregator, uint256 money, uint256 deadline, bytes32 terms) {
        Model storage model = models[id];
        return (model.buyer, model.aggregator, model.money, model.deadline, model.terms);
    }

    function pay(uint256 id, Model storage model, uint256 first, uint256 last, uint256[] calldata others) private {
        uint256 left = model.money;
        uint256 forValidator = model.money * model.validatorsPart / WHOLE / model.validators.length;
        for (uint256 i = 0; i < model.validators.length; i++) left -= give(id, model.validators[i], forValidator);
        left -= give(id, model.aggregator, model.money * model.aggregatorPart / WHOLE);
        if (last < first && last <= model.largestError) {
            // What the training made better of the error is what the owners who trained get of their part.
            uint256 pool = model.money * (WHOLE - model.validatorsPart - model.aggregatorPart) / WHOLE;
            uint256[] memory worth = model.legacy ? legacyWorth(first, last, others) : worthOf(last, others);
            uint256 whole = 0;
            for (uint256 i = 0; i < worth.length; i++) whole += worth[i];
            if (model.legacy) whole = 100 * worth.length;
            uint256 reached = model.legacy ? pool * ((first - last) * 100 / first) / 100 : pool * (first - last) / first;
            for (uint256 i = 0; i < worth.length; i++) left -= give(id, model.trainers[i], reached * worth[i] / whole);
        }
        back(id, model.buyer, left);
    }

    /// By how much the model is worse without each owner. Where nobody is missed, all count the same.
    function worthOf(uint256 last, uint256[] calldata others) private pure returns (uint256[] memory worth) {
        worth = new uint256[](others.length);
        bool isAnyMissed = false;
        for (uint256 i = 0; i < worth.length; i++) {
            worth[i] = others[i] > last ? others[i] - last : 0;
            isAnyMissed = isAnyMissed || worth[i] > 0;
        }
        for (uint256 i = 0; i < worth.length && !isAnyMissed; i++) worth[i] = 1;
    }

    /// DeltaML's: what part of the improvement, in whole percents, an owner's own model reaches. Bad data reach nearly as much as good ones.
    function legacyWorth(uint256 first, uint256 last, uint256[] calldata others) private pure returns (uint256[] memory worth) {
        worth = new uint256[](others.length);
        for (uint256 i = 0; i < worth.length; i++) {
            uint256 percent = others[i] < first ? (first - others[i]) * 100 / (first - last) : 0;
            worth[i] = percent > 100 ? 100 : percent;
        }
    }

    function give(uint256 id, address to, uint256 money) private returns (uint256) {
        owed[to] += money;
        earned[id][to] += money;
        emit Paid(id, to, money);
        return money;
    }

    function back(uint256 id, address buyer, uint256 money) private {
        owed[buyer] += money;
        earned[id][buyer] += money;
        emit GivenBack(id, money);
    }

    function isValidator(Model storage model, address who) private view returns (bool) {
        for (uint256 i = 0; i < model.validators.length; i++) {
            if (model.validators[i] == who) return true;
        }
        return false;
    }
}
