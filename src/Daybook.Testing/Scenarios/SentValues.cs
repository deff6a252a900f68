using System.Buffers;
using System.Text;

namespace Daybook.Testing.Scenarios;

/// <summary>Serializes the values of a scenario as silos would, whether or not a run happens to send them to another process.</summary>
internal static class SentValues
{
    /// <summary>Checks a command, and the states that it is about to read.</summary>
    /// <exception cref="ScenarioException">One of them does not survive serialization.</exception>
    public static Task CheckAsync(BookProbe book, object command, IEnumerable<StreamId> streams)
    {
        Check($"The command '{command.GetType()}'", bytes => book.WriteCommand(command, bytes));
        return CheckStatesAsync(book, streams);
    }

    /// <summary>Skips the types that the book never stores; it has warned of those.</summary>
    /// <exception cref="ScenarioException">A state cannot be serialized.</exception>
    public static async Task CheckStatesAsync(BookProbe book, IEnumerable<StreamId> streams)
    {
        foreach (var stream in streams)
        {
            if (await book.ReadStorableStateAsync(stream) is var (aggregate, state))
                Check($"The state '{aggregate.StateType}' of '{stream}'", bytes => aggregate.Write(state, bytes));
        }
    }

    /// <summary>The JSON of a prepared value that a scenario gives.</summary>
    /// <exception cref="ScenarioException">It does not survive serialization.</exception>
    public static string Prepared(object value) =>
        Encoding.UTF8.GetString(Check($"The prepared '{value.GetType()}'", bytes => BookProbe.WritePrepared(value, bytes)));

    private static ReadOnlySpan<byte> Check(string what, Action<IBufferWriter<byte>> write)
    {
        try
        {
            var bytes = new ArrayBufferWriter<byte>();
            write(bytes);
            return bytes.WrittenSpan;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            throw new ScenarioException($"{what} does not survive serialization, so it cannot be sent between processes: {e.Message}", e);
        }
    }
}
