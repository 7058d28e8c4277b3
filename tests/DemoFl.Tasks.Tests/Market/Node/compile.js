// Prints a contract's bytecode: node compile.js FILE.sol
'use strict';
const fs = require('fs');
const path = require('path');
// Optimising the compiler's WebAssembly takes longer than one run gains.
require('v8').setFlagsFromString('--liftoff-only');
const solc = require('solc');

const name = path.basename(process.argv[2]);
const output = JSON.parse(solc.compile(JSON.stringify({
  language: 'Solidity',
  sources: { [name]: { content: fs.readFileSync(process.argv[2], 'utf8') } },
  settings: {
    evmVersion: 'cancun',
    viaIR: true,
    optimizer: { enabled: true, runs: 200 },
    metadata: { bytecodeHash: 'none', appendCBOR: false },
    outputSelection: { '*': { '*': ['evm.bytecode.object'] } },
  },
})));
if (output.errors) {
  console.error(output.errors.map((error) => error.formattedMessage).join('\n'));
  process.exit(1);
}
console.log(output.contracts[name][path.parse(name).name].evm.bytecode.object.replace(/.{160}/g, '$&\n'));
