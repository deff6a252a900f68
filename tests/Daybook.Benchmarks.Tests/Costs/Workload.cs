using Daybook.Benchmarks.OrderEntry;
using Daybook.Benchmarks.Scenarios;
using Daybook.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Daybook.Benchmarks.Tests.Costs;

/// <summary>One kind of operation of the benchmarks, in a host without a server. Its operations and their ids are the same in every run.
/// </summary>
internal abstract class Workload : IAsyncDisposable
{
    protected const int Accounts = 1000;

    protected static readonly string[] Names = [.. BenchmarkBook.AccountNames(Accounts)];

    private WebApplication? _app;

    public abstract int Clients { get; }

    protected IDaybook Book { get; private set; } = null!;

    public static Workload Named(string name) => name switch
    {
        "command" => new Deposits(),
        "indexed-command" => new IndexedDeposits(),
        "transfer" => new Transfers(),
        "new-order" => new NewOrders(),
        "waiting-http-transfer" => new WaitingTransfers(),
        _ => throw new ArgumentException($"There is no workload '{name}'.", nameof(name)),
    };

    /// <summary>A random id that depends only on a number.</summary>
    public static Guid IdOf(int number) =>
        new(unchecked((int)((uint)number * 0x9E3779B9)), 1, 0x4000, 0x80, 0, 0, 0, 0, 0, 0, 1);

    public async Task StartAsync(Action<DaybookBuilder> store, TimeProvider time)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.Logging.ClearProviders();
        builder.Services.AddRouting().AddSingleton(time).AddSingleton<IServer, NoServer>();
        builder.AddDaybook(book =>
        {
            store(book.Configure(options => options.MemoryBudget = 256 << 20));
            Register(book);
        });
        _app = builder.Build();
        Map(_app);
        await _app.StartAsync();
        Book = _app.Services.GetRequiredService<IDaybook>();
        await FillAsync();
    }

    /// <summary>Runs the operation with a number, which must be new.</summary>
    public abstract ValueTask RunAsync(int number);

    public async ValueTask DisposeAsync()
    {
        if (_app is null)
            return;
        await _app.StopAsync();
        await _app.DisposeAsync();
    }

    protected static Transfer TransferOf(int number) => new(Names[number % Accounts], Names[((number * 7) + 1) % Accounts], 1);

    protected virtual void Register(DaybookBuilder book) => book.UseAccounts();

    protected virtual void Map(WebApplication app)
    {
    }

    protected virtual async Task FillAsync() => await Task.WhenAll(Names.Select(async (name, index) =>
        BenchmarkBook.Accepted(await Book.SendAsync(new OpenAccount(name, BenchmarkBook.OpeningBalance), new CommandId(IdOf(~index))))));

    private class Deposits : Workload
    {
        public override int Clients => 1000;

        public override async ValueTask RunAsync(int number) =>
            BenchmarkBook.Accepted(await Book.SendAsync(new Deposit(Names[number % Accounts], 1), new CommandId(IdOf(number))));
    }

    /// <summary>With a small window, ids are written to the command index and ruled out by its filters, as in a long run.</summary>
    private sealed class IndexedDeposits : Deposits
    {
        protected override void Register(DaybookBuilder book) => base.Register(book.Configure(options => options.CommandWindow = 1000));
    }

    private sealed class Transfers : Workload
    {
        public override int Clients => 1000;

        public override async ValueTask RunAsync(int number) =>
            BenchmarkBook.Accepted(await Book.SendAsync(TransferOf(number), new CommandId(IdOf(number))));
    }

    /// <summary>Orders of ten lines.</summary>
    private sealed class NewOrders : Workload
    {
        private static readonly DataScale s_scale = new(Items: 300, Customers: 10);

        public override int Clients => 20;

        public override async ValueTask RunAsync(int number)
        {
            var warehouse = 1 + (number % s_scale.Warehouses);
            var customer = new CustomerKey(warehouse, 1 + (number / 2 % DataScale.DistrictsEach), 1 + (number / 20 % s_scale.Customers));
            var lines = Enumerable.Range(0, 10).Select(line => new Wanted(warehouse, 1 + (line * 30) + (number * (line + 7) % 29), 1));
            var order = new NewOrder(customer, [.. lines], DateTimeOffset.UnixEpoch);
            BenchmarkBook.Accepted(await Book.SendAsync(order, new CommandId(IdOf(number))));
        }

        protected override void Register(DaybookBuilder book) => book.AddHandlers(typeof(Transactions)).AddHandlers(typeof(InitialRows));

        protected override async Task FillAsync() => await Task.WhenAll(InitialRows.CommandsFor(new Population(s_scale)).Select(
            async (command, index) => BenchmarkBook.Accepted(await Book.SendAsync(command, new CommandId(IdOf(~index))))));
    }

    private sealed class NoServer : IServer
    {
        public IFeatureCollection Features { get; } = new FeatureCollection();

        public Task StartAsync<TContext>(IHttpApplication<TContext> application, CancellationToken cancellationToken)
            where TContext : notnull => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public void Dispose()
        {
        }
    }
}
