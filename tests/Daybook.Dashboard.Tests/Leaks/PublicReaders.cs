using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using Daybook.Core.Model;
using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Dashboard.Tests.Leaks;

/// <summary>Calls every public member of a book that is not known to write. It fails for one whose arguments it cannot supply, or whose
/// calls all fail, so a new way to read cannot be left out.</summary>
internal sealed class PublicReaders(MarkedBook book)
{
    private static readonly HashSet<string> s_notReading =
    [
        "SendAsync", "AppendAsync", "TruncateAsync", "DisposeAsync", "ForgetAsync", "ReplayAsync", "DropAsync", "Retry", "Skip",
        "RetireSubscriptionAsync",
        "AcceptIncompleteAsync", "WaitForAsync", "FinalizeUpgradeAsync", "TurnOnSideEffectsAsync", "RetireReactionAsync", "RedactAsync",
        "BackfillUniqueValuesAsync", "SuspendTenantAsync", "ResumeTenantAsync", "DeleteTenantAsync", "EnterTenant", "LeaveTenant",
        "RetireOutboxAsync", "AdoptOutboxRowsAsync", "AcceptOrderAsync", "PauseConsumerAsync", "ResumeConsumerAsync",
        "PreviewRewindAsync", "RewindReactionAsync", "DeleteAggregatesAsync",
    ];

    private static readonly MethodInfo[] s_extensions =
    [
        .. new[] { typeof(Book), typeof(IDaybook) }.SelectMany(type => type.Assembly.GetExportedTypes())
            .SelectMany(type => type.GetMethods(BindingFlags.Public | BindingFlags.Static))
            .Where(each => each.IsDefined(typeof(ExtensionAttribute))),
    ];

    private readonly Dictionary<string, string?> _errors = []; // by signature
    private readonly List<(string Reader, string Text)> _texts = [];

    public async Task<List<(string Reader, string Text)>> ReadAsync()
    {
        foreach (var population in new[] { book.Marked, book.Control })
        {
            foreach (var (type, target) in await TargetsAsync(population))
            {
                var methods = type.GetMethods().Concat(s_extensions.Where(each => each.GetParameters()[0].ParameterType is var first
                    && (first == type || (first.IsGenericType && first.GetGenericTypeDefinition().Name == type.Name))));
                foreach (var method in methods.Where(each => each.DeclaringType != typeof(object) && !s_notReading.Contains(each.Name)
                    && !IsUnforcedDeletion(each)))
                    await CallAsync(method, target, population);
            }
        }
        Expect.None(_errors.Where(each => each.Value is not null).Select(each => $"{each.Key} never succeeded: {each.Value}"));
        return _texts;
    }

    /// <summary>The subscriptions of earlier calls have stopped, and would refuse it. It only calls the overload with options.</summary>
    private static bool IsUnforcedDeletion(MethodInfo method) =>
        method.Name == "PreviewAggregateDeletionAsync" && method.GetParameters().All(each => each.ParameterType != typeof(RemovalOptions));

    private async Task<List<(Type, object)>> TargetsAsync(Population population)
    {
        var (whole, scoped) = (book.Book, population.In(book.Book));
        List<(Type, object)> targets =
        [
            (scoped.GetType(), scoped), (typeof(IDaybook), scoped), (typeof(IEventStore), scoped.Streams),
            (typeof(BookAdmin), scoped.Admin),
            (typeof(IPersonalData), (scoped as TenantBook)?.PersonalData ?? whole.PersonalData), (typeof(IDeadLetters), whole.DeadLetters),
            (typeof(IProjections), whole.Projections), (typeof(IReadModel<Level>), whole.ReadModel<Level>()),
        ];
        foreach (var status in whole.Partitions.Where(each => each.Head?.Value > 0))
            targets.Add((typeof(IEventFeed), await whole.OpenFeedAsync(status.Partition)));
        return targets;
    }

    private async Task CallAsync(MethodInfo open, object target, Population population)
    {
        var method = !open.IsGenericMethodDefinition ? open : open.MakeGenericMethod(
            [.. open.GetGenericArguments().Select(each => each.Name == "TDocument" ? typeof(Level)
                : each.Name == "TResult" ? typeof(object) : population.State)]);
        IEnumerable<object?[]> calls = [method.IsStatic ? [target] : []];
        foreach (var parameter in method.GetParameters().Skip(method.IsStatic ? 1 : 0))
        {
            var values = await ValuesOfAsync(method, parameter, population);
            calls = calls.SelectMany(earlier => values.Select(value => (object?[])[.. earlier, value]));
        }
        foreach (var arguments in calls)
        {
            var texts = new ResultTexts();
            try
            {
                var result = method.Invoke(method.IsStatic ? null : target, BindingFlags.DoNotWrapExceptions, null, arguments, null);
                await texts.AddAsync(result, await LengthOfAsync(method, target));
                _errors[$"{open}"] = null;
            }
            catch (DaybookException e)
            {
                await texts.AddAsync(e.ToString());
                _errors.TryAdd($"{open}", e.Message);
            }
            _texts.Add(($"{method.DeclaringType!.Name}.{method.Name}", texts.ToString()));
        }
    }

    /// <summary>A subscription never ends, so it is read as far as the corresponding read goes.</summary>
    private async Task<int> LengthOfAsync(MethodInfo method, object target) => method.Name switch
    {
        "SubscribeAsync" when method.ReturnType == typeof(IAsyncEnumerable<DeliveredEvent>) =>
            await ((IEventStore)target).ReadAllAsync().CountAsync(each => !IsEarlierCopy(each.Recorded)),
        "SubscribeAsync" => await ((IEventStore)target).ReadAllAsync().CountAsync(),
        "SubscribeToTransactionsAsync" => await ((IEventStore)target).ReadTransactionsAsync().CountAsync(),
        "WatchAsync" => 1,
        _ => int.MaxValue,
    };

    /// <summary>A sole subscriber gets only the last partition's notice of an erasure.</summary>
    private bool IsEarlierCopy(RecordedEvent recorded) => EngineEvents.IsEarlyErasure(recorded, book.Book.Partitions.Count);

    private async Task<object?[]> ValuesOfAsync(MethodInfo method, ParameterInfo parameter, Population population) =>
        (Activator.CreateInstance(typeof(List<>).MakeGenericType(parameter.ParameterType)), parameter.Name) switch
        {
            (List<CommandId>, _) => [.. population.Commands.Select(each => (object)each.Id)],
            (List<StreamId>, _) => [.. population.Streams.Append(population.Subject).Select(each => (object)each)],
            (List<IEnumerable<StreamId>>, _) => [new[] { population.Stream }],
            (List<object>, "key" or "first") => [.. population.Keys],
            (List<object>, "query") => [.. population.Keys.Select(key => new ShowBoth(key, key))],
            (List<object>, _) => [population.Keys[^1]],
            (List<IEnumerable> or List<IEnumerable<object>> or List<IReadOnlyCollection<string>>, _) => [population.Keys],
            (List<IReadOnlyList<(Type, object)>>, _) => [population.Keys.Select(key => (population.State, (object)key)).ToList()],
            (List<Func<IReadModel<Level>, CancellationToken, ValueTask<object>>>, _) =>
                [async ValueTask<object> (IReadModel<Level> all, CancellationToken token) => await all.Query().PageAsync(100, null, token)],
            (List<StreamVersion?>, _) => [null, new StreamVersion(1)],
            (List<DateTimeOffset>, _) => [DateTimeOffset.UtcNow],
            (List<CancellationToken>, _) => [CancellationToken.None],
            (List<PartitionId>, _) => [new PartitionId(0)],
            (List<JournalOffset>, _) => [new JournalOffset(0)],
            (List<Outcome.Accepted>, _) => [await book.Control.In(book.Book).OutcomeOfAsync(book.Control.Commands[0].Id)],
            (List<RedactionRequest>, _) => [new RedactionRequest(population.Stream, [1], [new("fee")], "A look")],
            (List<RemovalOptions>, _) => [new RemovalOptions { Force = true }],
            (List<BookPosition>, "from") => [BookPosition.Beginning],
            (List<int>, "maxRecords") => [10_000],
            (List<string>, "name") => [method.Name == "ParkedAsync" ? Population.Subscription : $"{Guid.NewGuid():N}"],
            (List<string>, "category") => ["firm", "patron", "desk"],
            (List<string>, "tenant") => [(book.Marked.Tenant ?? book.Control.Tenant)],
            (List<string>, "projection") => [book.Book.Projections.Registered[0].Name],
            (List<string>, "key") => [Population.Source],
            _ when parameter.HasDefaultValue => [Type.Missing],
            _ => throw new InvalidOperationException(
                $"Supply '{parameter.Name}' of {method}, or list the method as one that does not read."),
        };
}
