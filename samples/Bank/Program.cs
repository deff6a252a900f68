using System.Globalization;
using Bank;

CultureInfo.DefaultThreadCurrentCulture = CultureInfo.InvariantCulture; // the output does not depend on the machine's language
StandardStreams.UseUnicode();
return await BankProgram.RunAsync(args, Console.Out, Console.Error, isTerminal: !Console.IsOutputRedirected);
