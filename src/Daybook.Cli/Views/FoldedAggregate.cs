using System.Buffers;
using System.Reflection;
using System.Text.Json;
using Daybook.Cli.Books;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Subjects;

namespace Daybook.Cli.Views;

/// <summary>Folds an aggregate of a stored book with the code of the application.</summary>
internal static class FoldedAggregate
{
    /// <exception cref="DaybookException">The aggregate does not exist, the assembly cannot be loaded,
    /// it has no state for the stream, or its events do not match the stored ones.</exception>
    public static async Task<StateHistory> FindAsync(LookedAtBook book, StreamId stream, string application,
        CancellationToken cancellationToken)
    {
        var path = Path.GetFullPath(application);
        var partition = await book.ReplayAsync(stream, cancellationToken).ConfigureAwait(false);
        var code = ModelOf(path, new FolderKeys(book, partition));
        var model = code.AggregateOf(stream)
            ?? throw new DaybookException(ErrorCode.InvalidArgument,
                $"'{path}' has no aggregate for the stream '{stream}'. Name the assembly that holds its handlers.");
        if (partition?.ViewOf(stream) is not { } view)
            throw new DaybookException(ErrorCode.InvalidArgument, $"There is no stream '{stream}' in this book.");
        var shapes = await CompareAsync(book, code, model, cancellationToken).ConfigureAwait(false);
        if (shapes.Refusal is { } refusal)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"{refusal} The tool does not run the builder, so give --app a release that has opened this book.");
        return new StateHistory(stream, view.Version, async version =>
        {
            var kept = await partition.Streams.FoldAsync(stream.Value, view, model, version, cancellationToken).ConfigureAwait(false);
            var json = new ArrayBufferWriter<byte>();
            model.Form.Write(kept!, json);
            return JsonElement.Parse(json.WrittenSpan);
        })
        {
            Warnings = shapes.Rollbacks.ConvertAll(found => $"The state may be wrong. {found.Message}"),
        };
    }

    /// <summary>Compares shapes as a start does, but only those of the events that the aggregate folds.</summary>
    private static async Task<ShapePlan> CompareAsync(
        LookedAtBook book, BookModel code, AggregateModel aggregate, CancellationToken cancellationToken)
    {
        var folded = code.Shapes.Types.Where(shape => shape.Kind == StoredKind.Event
            && aggregate.Knows(code.Codec.TypeOf(new EventData(shape.Name, default))!));
        var storage = new StoredBook(book.Ledgers, book.Coordinator);
        var check = new ShapeCheck(storage, code.Shapes with { Types = [.. folded] });
        return (await check.CompareAsync(cancellationToken).ConfigureAwait(false)).Plan;
    }

    private static BookModel ModelOf(string path, ISubjectKeyStore keys)
    {
        if (!File.Exists(path))
            throw new DaybookException(ErrorCode.InvalidArgument, $"There is no assembly '{path}'.");
        try
        {
            var assembly = new ApplicationContext(path).LoadFromAssemblyPath(path);
            return new DaybookBuilder().UseSubjectKeys(keys).Register(model => model.AddAssembly(assembly)).BuildModel();
        }
        catch (Exception e) when (e is FileNotFoundException or FileLoadException or BadImageFormatException or ReflectionTypeLoadException)
        {
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The assembly '{path}' cannot be loaded: {e.Message} Name the assembly that holds the handlers, in the folder that it " +
                "was published to.", e);
        }
    }
}
