using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using Daybook.Releases.Samples;

namespace Daybook.Releases.Accounts;

/// <summary>The accounts, after a process was killed with transfers in flight.</summary>
internal sealed class KilledSample(string folder) : AccountsSample(folder)
{
    /// <summary>The first argument of the process that kills itself.</summary>
    public const string Mode = "load-until-killed";

    private const int Senders = 12;
    private const int Acknowledged = 60;

    public override IEnumerable<Step> Steps =>
        base.Steps.Concat(File.ReadLines(Acknowledgements).Select(line => Load(int.Parse(line, CultureInfo.InvariantCulture))));

    /// <summary>Each recovery of the book completes the open transactions in an order of its own.</summary>
    protected override bool HasFixedPositions => false;

    private string Acknowledgements => PathOf("acknowledged.txt");

    public async Task LoadUntilKilledAsync()
    {
        var book = await OpenAsync();
        var (next, done) = (1000, new ConcurrentQueue<int>());
        await Task.WhenAll(Enumerable.Range(0, Senders).Select(async _ =>
        {
            while (true)
            {
                var number = Interlocked.Increment(ref next);
                await Load(number).SendAsync(book);
                done.Enqueue(number);
                if (done.Count >= Acknowledged)
                    Die(done);
            }
        }));
    }

    protected override async Task WriteAsync()
    {
        await base.WriteAsync();
        using var child = Process.Start("dotnet", [typeof(KilledSample).Assembly.Location, Mode, Folder]);
        await child.WaitForExitAsync();
    }

    private static Step Load(int number) => Step.Of(number, new Transfer(Keys[number % 6], Keys[(number + 1) % 6], 1));

    private void Die(ConcurrentQueue<int> done)
    {
        lock (done)
        {
            File.WriteAllLines(Acknowledgements, done.Select(number => number.ToString(CultureInfo.InvariantCulture)));
            using var self = Process.GetCurrentProcess();
            self.Kill();
            self.WaitForExit();
        }
    }
}
