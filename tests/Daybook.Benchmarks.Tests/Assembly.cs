// Starting a test host and compiling the engine once more takes seconds, which the quick tier does not have.
[assembly: Integration]
