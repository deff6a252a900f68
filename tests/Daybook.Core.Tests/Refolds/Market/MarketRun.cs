using System.Globalization;

namespace Daybook.Core.Tests.Refolds;

/// <summary>One event of a sale, as a rebuild would read it.</summary>
public sealed record SaleLine(string Tenant, string Sale, int Version, Sold Sold);

/// <summary>Mixes commands, all four removals and restarts, and compares the read models with a list of the remaining events.</summary>
/// <param name="seed">Makes the choices.</param>
/// <param name="open">Opens the book, with the <see cref="AddDocuments"/>.</param>
public sealed class MarketRun(int seed, Func<ValueTask<Book>> open)
{
    private readonly Random _random = new(seed);
    private readonly List<SaleLine> _lines = [];
    private readonly Dictionary<string, int> _units = [];
    private readonly HashSet<(string Tenant, string Buyer)> _joined = [];
    private readonly List<string> _tenants = ["north", "south"];
    private Book _book = null!;
    private int _count;

    /// <summary>Compares further read models.</summary>
    public Func<Book, IReadOnlyList<SaleLine>, Task> CompareOthers { get; init; } = static (_, _) => Task.CompletedTask;

    /// <summary>Ends the book before a restart, and at the end.</summary>
    public Func<Book, ValueTask> Close { get; init; } = static book => book.DisposeAsync();

    /// <summary>Runs after each restart.</summary>
    public Func<Book, Task> Restarted { get; init; } = static _ => Task.CompletedTask;

    /// <summary>The values that no store may have any more.</summary>
    public List<string> Removed { get; } = [];

    public static DaybookBuilder AddDocuments(DaybookBuilder builder) => builder.AddHandlers(typeof(MarketHandlers))
        .AddProjection<Stalls, StallLog>().AddProjection<MentionCounts, Mentions>().AddProjection<PreviousNotes, Previous>()
        .AddProjection<MeterUsage, Usage>().AddProjection<Receipts, Receipt>().AddReadModel<Meter>();

    /// <summary>Takes the four kinds of removal in turns.</summary>
    public async Task RunAsync(int removals)
    {
        _book = await open();
        try
        {
            for (var step = 0; step < removals; step++)
            {
                for (var commands = 4 + _random.Next(6); commands > 0; commands--)
                    await SellAsync(_tenants[_random.Next(_tenants.Count)]);
                await RemoveAsync(NextRemoval((seed + step) % 4));
                await CompareAsync();
                if (_random.Next(3) == 0)
                    await RestartAsync();
            }
        }
        finally
        {
            await Close(_book);
        }
    }

    private static async Task ExpectAsync<T>(Book book, IEnumerable<(string Tenant, string Key, T Document)> expected)
        where T : class => Assert.Equal(
            expected.Select(each => $"{StreamId.TenantMark}{each.Tenant}/{each.Key} = {each.Document}").Order(StringComparer.Ordinal),
            (await book.ReadModel<T>().QueryAsync().ToListAsync()).Select(each => $"{each.Key} = {each.Value}")
                .Order(StringComparer.Ordinal));

    /// <summary>The book is sometimes closed in the middle. The call is then repeated. Otherwise a third tenant keeps selling.</summary>
    private async Task RemoveAsync(Func<Book, Task> remove)
    {
        if (_random.Next(3) == 0)
        {
            var interrupted = remove(_book);
            await Task.WhenAny(interrupted, Task.Delay(_random.Next(150)));
            await RestartAsync();
            await interrupted.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
        var removing = remove(_book);
        for (var sent = 0; sent < 20 && !removing.IsCompleted; sent++)
            await SellAsync("busy", new Random(seed + _count));
        await removing;
    }

    private Func<Book, Task> NextRemoval(int kind)
    {
        var own = _lines.FindAll(each => each.Tenant != "busy" && each.Sold is { Email: not null, Note: not ("pair" or "[redacted]") });
        var line = own[_random.Next(own.Count)];
        var (tenant, sale, version, sold) = line;
        switch (kind)
        {
            case 0:
                Removed.Add(sold.Email!);
                Change(each => each.Tenant == tenant && each.Sold.Buyer == sold.Buyer, each => each with { Email = null });
                return book => InTenantAsync(book, tenant, async () => await book.PersonalData.ForgetAsync(new($"buyer/{sold.Buyer}")));
            case 1:
                Removed.Add(sold.Note);
                Change(each => each == line, each => each with { Note = "[redacted]" });
                return book => InTenantAsync(book, tenant, async () =>
                    await book.Admin.RedactAsync(new RedactionRequest(new($"sale/{sale}"), [version], [new("note")], "Ticket")));
            case 2:
                Removed.Add(sold.Note);
                _lines.RemoveAll(each => each.Tenant == tenant && each.Sale == sale);
                return book => InTenantAsync(book, tenant, async () => await book.Admin.DeleteAggregatesAsync([new($"sale/{sale}")]));
            default:
                Removed.Add(sold.Note);
                _lines.RemoveAll(each => each.Tenant == tenant);
                _units.Remove(tenant);
                _tenants[_tenants.IndexOf(tenant)] = $"new{++_count}";
                return async book => await book.Admin.DeleteTenantAsync(tenant);
        }
    }

    private static async Task InTenantAsync(Book book, string tenant, Func<Task> call)
    {
        using var entered = book.EnterTenant(tenant);
        await call();
    }

    private void Change(Predicate<SaleLine> which, Func<Sold, Sold> change)
    {
        for (var i = 0; i < _lines.Count; i++)
            _lines[i] = which(_lines[i]) ? _lines[i] with { Sold = change(_lines[i].Sold) } : _lines[i];
    }

    /// <summary>Buyers and sales are often new ones, so those that were removed never come back.</summary>
    private async Task SellAsync(string tenant, Random? random = null)
    {
        random ??= _random;
        var number = (++_count).ToString("D5", CultureInfo.InvariantCulture);
        var earlier = _lines.FindLast(each => each.Tenant == tenant && each.Sold.Email is not null);
        var buyer = earlier is not null && random.Next(2) == 0 ? earlier.Sold.Buyer : $"b{number}";
        var sale = earlier is not null && random.Next(3) == 0 ? earlier.Sale : $"s{number}";
        var sold = new Sold(buyer, $"{buyer}@example.org", $"stall{random.Next(3)}", $"secret-{number}-note", random.Next(1, 100));
        if (_joined.Add((tenant, buyer)))
            await SendAsync(tenant, new Join(buyer, "Ann"));
        await SendAsync(tenant, new Sell(sale, buyer, sold.Email!, sold.Stall, sold.Note, sold.Amount));
        Add(sale, sold);
        if (random.Next(3) == 0)
        {
            await SendAsync(tenant, new SellTwice(sale, $"p{number}", buyer, sold.Email!, sold.Stall));
            Add(sale, sold with { Note = "pair", Amount = 1 });
            Add($"p{number}", sold with { Note = "pair", Amount = 1 });
        }
        await SendAsync(tenant, new ReadMeter("main", sold.Amount));
        _units[tenant] = _units.GetValueOrDefault(tenant) + sold.Amount;

        void Add(string key, Sold added) =>
            _lines.Add(new(tenant, key, 1 + _lines.Count(each => each.Tenant == tenant && each.Sale == key), added));
    }

    private async Task SendAsync<TCommand>(string tenant, TCommand command)
        where TCommand : class
    {
        for (var id = new CommandId(Guid.NewGuid()); ;)
        {
            try
            {
                if (await _book.ForTenant(tenant).SendAsync(command, id) is not Outcome.InDoubt and var outcome)
                {
                    Assert.IsType<Outcome.Accepted>(outcome);
                    return;
                }
            }
            catch (DaybookException e) when (e.IsTransient)
            {
                // A removal restarts the partitions.
            }
        }
    }

    private async Task RestartAsync()
    {
        await Close(_book);
        _book = await open();
        await Restarted(_book);
    }

    private async Task CompareAsync()
    {
        await ExpectAsync(_book,
            from each in _lines
            group each.Sold by (each.Tenant, each.Sold.Stall) into stall
            let notes = string.Concat(stall.Select(sold => $"{sold.Note};"))
            select (stall.Key.Tenant, stall.Key.Stall, new StallLog(stall.Sum(sold => sold.Amount), notes)));
        await ExpectAsync(_book,
            from each in _lines
            from word in new[] { each.Sold.Email ?? "nobody", each.Sold.Note }
            group each by (each.Tenant, Word: word) into same
            select (same.Key.Tenant, same.Key.Word, new Mentions(same.Count())));
        await ExpectAsync(_book,
            from each in _lines
            group each.Sold by (each.Tenant, each.Sale) into sale
            select (sale.Key.Tenant, $"sale/{sale.Key.Sale}", new Receipt(string.Concat(sale.Select(Receipts.LineOf)))));
        var previous = new Dictionary<(string Tenant, string Key), Previous>();
        foreach (var (tenant, sale, _, sold) in _lines.Where(each => each.Sold.Note != "pair"))
        {
            previous[(tenant, $"sale/{sale}")] = new(previous.GetValueOrDefault((tenant, sold.Stall))?.Note);
            previous[(tenant, sold.Stall)] = new(sold.Note);
        }
        await ExpectAsync(_book, previous.Select(each => (each.Key.Tenant, each.Key.Key, each.Value)));
        await ExpectAsync(_book, _units.Select(each => (each.Key, "all", new Usage(each.Value))));
        await ExpectAsync(_book, _units.Select(each => (each.Key, "main", new Meter(each.Value))));
        await CompareOthers(_book, _lines);
    }
}
