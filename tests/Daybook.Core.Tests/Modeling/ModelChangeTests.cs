using System.Runtime.CompilerServices;
using System.Runtime.Loader;
using System.Text.Json;
using Daybook.Core.Features;
using Daybook.Core.Model;
using Daybook.Core.Serialization;
using Daybook.Core.Tests.Engine;
using Daybook.Servers;

namespace Daybook.Core.Tests.Modeling;

/// <summary>A book goes on with other handlers while it runs. The tests load this assembly a second time, in a context of its
/// own.</summary>
public sealed class ModelChangeTests
{
    [Fact]
    public async Task Handlers_that_are_replaced_leave_memory_and_their_aggregates_stay()
    {
        await using var book = await new DaybookBuilder().UseMemory().Configure(o => o.Partitions = 2).OpenAsync();
        var loaded = await UseLoadedHandlersAsync(book);

        var next = ModelOf(typeof(WalletHandlers));
        await Wait.UntilAsync(() =>
        {
            book.Adopt(next);
            JsonEventSerializer.ForgetUnusedTypes();
            GC.Collect();
            GC.WaitForPendingFinalizers();
            return !loaded.IsAlive;
        }, "the first handlers have left memory");

        Assert.Equal(70, await book.AmountOf("a"));
        Assert.IsType<Outcome.Accepted>(await book.Send(new Change("a", 5)));
        Assert.Equal(75, await book.AmountOf("a"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Command_that_meets_events_of_a_later_model_is_decided_by_that_one(bool isExpected)
    {
        Action<BookModelBuilder>[] first = [model => model.AddHandlers(typeof(WalletHandlers)), model =>
            model.AddHandlers(typeof(LateHandler))];
        await using var book = await new DaybookBuilder().UseMemory().OpenAsync();
        book.Client.Models.MayChange = isExpected;
        book.Adopt(ModelFactory.Build(first));
        await book.Send(new Open("a", 1000));

        var late = book.Send(new LateChange(() =>
        {
            book.Adopt(ModelFactory.Build(
                [.. first, model => model.AddHandlers(typeof(NoteHandler)), model => model.AddEvent(typeof(Noted))]));
            Task.Run(async () => Assert.IsType<Outcome.Accepted>(await book.Send(new Note("a")))).Wait();
        })).AsTask();

        if (isExpected)
            Assert.IsType<Outcome.Accepted>(await late);
        else
            Assert.Contains("test.noted", (await Assert.ThrowsAsync<DaybookException>(() => late)).Message, StringComparison.Ordinal);
        Assert.Equal(isExpected ? 1 : 0, await book.AmountOf("a"));
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static async Task<WeakReference> UseLoadedHandlersAsync(Book book)
    {
        var context = new AssemblyLoadContext("loaded", isCollectible: true);
        var handlers = context.LoadFromAssemblyPath(typeof(WalletHandlers).Assembly.Location).GetType(typeof(WalletHandlers).FullName!)!;
        Assert.NotSame(typeof(WalletHandlers), handlers);
        book.Adopt(ModelOf(handlers));
        await SendAsync(book, new Open("a", 1000));
        await SendAsync(book, new Open("b", 1000));
        await SendAsync(book, new Change("a", 100));
        await SendAsync(book, new Move("a", "b", 30));
        context.Unload();
        return new WeakReference(context);
    }

    private static async Task SendAsync(Book book, object command) => Assert.IsType<Outcome.Accepted>(await book.Client.SendAsync(
        command.GetType()
            .Name, JsonSerializer.SerializeToUtf8Bytes(command, command.GetType()), Books.NewId(), null, CancellationToken.None));

    private static BookModel ModelOf(Type handlers) => ModelFactory.Build([model => model.AddHandlers(handlers)]);

    /// <summary>Has something happen between the choice of its handler and its arrival.</summary>
    public sealed class LateChange(Action meanwhile)
    {
        private Action? _meanwhile = meanwhile;

        public string Wallet
        {
            get
            {
                Interlocked.Exchange(ref _meanwhile, null)?.Invoke();
                return "a";
            }
        }
    }

    public static class LateHandler
    {
        public static Decision Handle(LateChange c, Wallet wallet) => Decision.Emit(new Changed(1));
    }

    public sealed record Note(string Wallet);

    [EventType("test.noted", ChangesState = false)]
    public sealed record Noted;

    public static class NoteHandler
    {
        public static Decision Handle(Note c, Wallet wallet) => Decision.Emit(new Noted());
    }
}
