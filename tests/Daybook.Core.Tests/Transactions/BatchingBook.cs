using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Core.Tests.Transcripts;

namespace Daybook.Core.Tests.Transactions;

/// <summary>The machines of three partitions, driven by the commands of transcripts. Each account starts with 100.</summary>
internal sealed class BatchingBook(TranscriptBook book)
{
    private readonly List<string> _output = [];

    /// <summary>A command queues behind any running one that names one of its accounts.</summary>
    public static PartitionLimits Eager { get; } = new() { BatchThreshold = 1 };

    public TranscriptBook Book => book;

    /// <summary>What the machines have put out, except what <c>until</c> has skipped.</summary>
    public IReadOnlyList<string> Output => _output;

    public static async Task<BatchingBook> OpenAsync(PartitionLimits limits)
    {
        var opened = new BatchingBook(new TranscriptBook(limits, isOrdered: false));
        await opened.Book.StartAsync();
        string[] accounts = ["amy", "abe", "bob", "ben", "cat", "cara"];
        await opened.RunAsync([.. accounts.Select((account, i) => $"post {account} +100 as {1000 + i}"), "rest"]);
        opened._output.Clear();
        return opened;
    }

    public async Task RunAsync(params string[] commands)
    {
        foreach (var command in commands)
        {
            await TranscriptCommands.RunAsync(book, command);
            _output.AddRange(book.TakeOutput());
        }
    }

    /// <summary>Sends a command that a transcript cannot express.</summary>
    public Task PostAsync(int id, Post post, CommandOptions? options = null, BookModel? model = null)
    {
        var binding = (model ?? TranscriptBook.Model).Command<Post>();
        var request = new CommandRequest<Post>(binding, post, TranscriptWords.Command(id), options ?? CommandOptions.None);
        book.Names.Add(request, $"{id}");
        return book.OwnerOf(request.First.Stream).TurnAsync(request);
    }

    /// <summary>The output so far that contains a text.</summary>
    public string[] Lines(string text) => [.. _output.Where(line => line.Contains(text, StringComparison.Ordinal))];

    /// <summary>The first word of each answer to a command.</summary>
    public string AnswerTo(int id) => string.Join(' ',
        _output.Where(line => line.StartsWith($"{id}: ", StringComparison.Ordinal)).Select(line => line.Split(' ')[1].Trim(',', ':')));

    /// <summary>The accounts of a partition, and the locks and transactions that it has left.</summary>
    public Task<string> StatusAsync(int partition) => book.Running(new PartitionId(partition)).StatusAsync();
}
