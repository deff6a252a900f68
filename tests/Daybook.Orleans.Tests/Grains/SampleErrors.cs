using System.Reflection;
using Daybook.Messaging;
using Daybook.ZooKeeper;

namespace Daybook.Orleans.Tests.Grains;

/// <summary>Finds every exception type of the Daybook packages, and makes an instance in which no member has its default.</summary>
internal static class SampleErrors
{
    private const BindingFlags Any = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    private static readonly RecordedEvent s_recorded = new(
        new StreamId("purse/a"), new StreamVersion(3), new Position(new PartitionId(1), new JournalOffset(7)), "purse.changed",
        "{}"u8.ToArray(), new EventMetadata { CommandId = CommandId.From("sample", "1"), Time = DateTimeOffset.UnixEpoch });

    public static IReadOnlyList<Type> Types { get; } =
    [
        .. Directory.GetFiles(AppContext.BaseDirectory, "Daybook.*.dll").Select(Path.GetFileNameWithoutExtension)
            .Where(name => name != typeof(SampleErrors).Assembly.GetName().Name && name != typeof(Wait).Assembly.GetName().Name)
            .SelectMany(name => Assembly.Load(name!).GetTypes())
            .Where(type => type.IsSubclassOf(typeof(Exception)) && !type.IsAbstract).OrderBy(type => type.FullName, StringComparer.Ordinal),
    ];

    public static Exception Of(Type type) => (Exception)Make(type);

    private static object Make(Type type)
    {
        var constructor = type.GetConstructors(Any).Where(found => !found.IsPrivate).MaxBy(found => found.GetParameters().Length)!;
        return constructor.Invoke([.. constructor.GetParameters().Select(parameter => ValueOf(parameter.ParameterType))]);
    }

    private static object? ValueOf(Type type) => (Nullable.GetUnderlyingType(type) ?? type) switch
    {
        var known when KnownValues().FirstOrDefault(known.IsInstanceOfType) is { } value => value,
        { IsEnum: true } kind => Enum.GetValues(kind).GetValue(2),
        var made when made.IsValueType || made.IsSubclassOf(typeof(Exception)) => Make(made),
        _ => null,
    };

    private static object[] KnownValues() =>
    [
        "text", 1, 42L, true, typeof(string), new IOException("The cause."), new[] { "subject" }, s_recorded,
        new[] { ZooKeeperError.None, ZooKeeperError.NoNode }, new ZooKeeperOperation.Delete("/node"),
        new OutgoingMessage(Guid.AllBitsSet, new Message("key", new byte[] { 1, 2 }), [new("name", "value")], s_recorded),
    ];
}
