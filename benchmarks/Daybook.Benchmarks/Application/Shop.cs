using System.Security.Cryptography;
using Daybook.Benchmarks.Scenarios;

namespace Daybook.Benchmarks.Application;

/// <summary>
/// An application with every kind of consumer. Each order is an aggregate with two events and a pending timer. Its number decides what
/// else happens, so the program keeps nothing in memory.
/// </summary>
/// <remarks>Its types are private, so that the scenarios that register the whole assembly do not get them.</remarks>
internal static partial class Shop
{
    /// <summary>The note of the first order, which is redacted.</summary>
    public const string Secret = "card-4000123456789010";

    public const string SecretStream = "order/@tenant:t0/000000000";

    private const int Tenants = 19, Cycle = 400, DocumentChars = 20_000, Attempts = 20;

    /// <summary>Registers 20 projections, and one more in the next release.</summary>
    public static DaybookBuilder AddTo(DaybookBuilder book, bool isNextRelease)
    {
        foreach (var model in ReadModels().SkipLast(isNextRelease ? 0 : 1))
            model.AddTo(book);
        return book.AddHandlers(typeof(Handlers)).AddTimers().AddEventsTable()
            .AddReaction<Welcome>().AddReaction<Refund>().AddReaction<Exchange>().AddReaction<Thanks>().AddReaction<Rebate>();
    }

    public static async ValueTask OrderAsync(IDaybook book, long number)
    {
        var tenant = book.ForTenant($"t{number % Tenants}");
        var document = HasInvoice(number) ? Convert.ToHexString(RandomNumberGenerator.GetBytes(DocumentChars / 2)) : "";
        await SendAsync(tenant, new Place($"{number:D9}", number, number == 0 ? Secret : "", document));
        if (HasNewCustomer(number))
            await SendAsync(tenant, new Register($"c{number}", number, $"Customer {number}"));
        if (HasGift(number))
            await SendAsync(tenant, new Give(WalletOf(number), WalletOf(number + 1), number));
    }

    private static bool HasInvoice(long number) => number % Cycle == 1;

    private static bool HasNewCustomer(long number) => number % Cycle == 100;

    private static bool HasGift(long number) => number % Cycle == 200;

    private static string WalletOf(long number) => $"w{number % 101}";

    private static object SecondEvent(long number, string document) => (number % Cycle) switch
    {
        _ when HasInvoice(number) => new Invoiced(number, document),
        2 => new Cancelled(number),
        3 => new Returned(number),
        4 => new Reviewed(number),
        < Cycle / 10 => new Shipped(number),
        _ => new Paid(number),
    };

    /// <summary>A redaction restarts the partitions, so a command may have to be sent again.</summary>
    private static async ValueTask SendAsync(TenantBook book, object command)
    {
        var id = new CommandId(Ids.NextTimeOrdered());
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                BenchmarkBook.Accepted(await book.SendAsync(command, id));
                return;
            }
            catch (Exception e) when (attempt < Attempts && e is InDoubtException or DaybookException { IsTransient: true })
            {
                await Task.Delay(100 * attempt);
            }
        }
    }
}
