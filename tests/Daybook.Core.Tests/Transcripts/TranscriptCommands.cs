using System.Globalization;
using Daybook.Core.Model;
using Daybook.Core.Partition;

namespace Daybook.Core.Tests.Transcripts;

/// <summary>Carries out the commands of transcripts; docs/internals/contributing.md lists them.</summary>
internal static class TranscriptCommands
{
    private static readonly TimeSpan s_longest = TimeSpan.FromMinutes(1);

    /// <returns>The book that the next command concerns.</returns>
    public static async Task<TranscriptBook> RunAsync(TranscriptBook book, string line)
    {
        var words = line.Split(' ');
        var rest = words[1..];
        switch (words[0])
        {
            case "book": return await OpenAsync(rest);
            case "post": await PostAsync(book, rest); break;
            case "read": await ReadAsync(book, rest[0]); break;
            case "together": await ReadTogetherAsync(book, rest); break;
            case "confirm": await SendAsync(book, Running(book, rest), new ConfirmRequest(new Epoch(Number(rest[1]))), line); break;
            case "snapshot": await SnapshotAsync(book, rest[0]); break;
            case "outcome": await AskAsync(book, rest); break;
            case "deliver": await book.DeliverAsync(Take(book, rest)); break;
            case "again": await book.DeliverAsync(Find(book, rest)); break;
            case "lose": Take(book, rest); break;
            case "delay": book.Delayed.Add(Take(book, rest)); break;
            case "release": Release(book); break;
            case "durable": await FlushAsync(Running(book, rest), rest); break;
            case "load": await Running(book, rest).LoadAsync(isFirstLost: rest is [_, "failing"]); break;
            case "tick": await TickAsync(book, rest[0]); break;
            case "stop": await Running(book, rest).VanishAsync(Keeps(rest)); break;
            case "fail": await Running(book, rest).FailAsync(Keeps(rest)); break;
            case "fence": await Running(book, rest).FenceAsync(); break;
            case "start": await book.TakeOverAsync(Partition(rest[0])); break;
            case "restart":
                await Running(book, rest).VanishAsync(Keeps(rest));
                await book.TakeOverAsync(Partition(rest[0]));
                break;
            case "up": await NotifyAsync(book, rest, new PeerUp(Partition(rest[0]), Running(book, rest).Epoch)); break;
            case "down": await NotifyAsync(book, rest, new PeerDown(Partition(rest[0]), book.EndedEpochOf(Partition(rest[0])))); break;
            case "missing": await NotifyAsync(book, rest, new PeerDown(Partition(rest[0]), null)); break;
            case "until": await UntilAsync(book, rest[0]); break;
            case "rest": await RestAsync(book); break;
            case "old": await book.WithReplacedAsync(() => RunAsync(book, string.Join(' ', rest))); break;
            default: throw new FormatException("There is no such command; docs/internals/contributing.md lists them.");
        }
        return book;
    }

    /// <summary><c>book [ordered] [LIMIT=N …] [amy=100 …]</c>: a new one, with money in accounts.</summary>
    private static async Task<TranscriptBook> OpenAsync(string[] words)
    {
        var limits = new PartitionLimits();
        var accounts = new List<string>();
        foreach (var (name, value) in words.Where(word => word != "ordered").Select(Setting))
        {
            if (With(limits, name, value) is { } changed)
                limits = changed;
            else
                accounts.Add($"{name} +{value}");
        }
        var book = new TranscriptBook(limits, words.Contains("ordered"));
        await book.StartAsync();
        foreach (var (index, account) in accounts.Index())
            await PostAsync(book, $"{account} as {100 + index}".Split(' '));
        await RestAsync(book);
        book.TakeOutput();
        return book;
    }

    /// <returns>Null when no limit has that name.</returns>
    private static PartitionLimits? With(PartitionLimits limits, string name, int value) => name switch
    {
        "snapshots" => limits with { SnapshotEvery = value },
        "ledger" => limits with { LedgerBytes = value },
        "flight" => limits with { EntriesInFlight = value },
        "pipelined" => limits with { LeastPipelinedRecords = value },
        "record" => limits with { MaxRecordBytes = value },
        "batch" => limits with { BatchBytes = value },
        "cached" => limits with { CachedStates = value },
        "contended" => limits with { BatchThreshold = value },
        "members" => limits with { MaxBatchCommands = value },
        _ => null,
    };

    private static (string Name, int Value) Setting(string word) =>
        word.Split('=') is [var name, var value] ? (name, Number(value))
            : throw new FormatException($"'{word}' is no setting; write name=number.");

    /// <summary><c>post amy -30 bob +30 cat 0 as 7 [expecting 2]</c>: changes accounts in one command; 0 only looks.</summary>
    private static async Task PostAsync(TranscriptBook book, string[] words)
    {
        var end = Array.IndexOf(words, "as");
        if (end < 2 || end % 2 != 0)
            throw new FormatException("Write: post ACCOUNT AMOUNT … as NUMBER.");
        var accounts = words[..end].Chunk(2).Select(pair => (Name: Account(book, pair[0]), By: Number(pair[1]))).ToArray();
        var options = words is [.., "expecting", var version]
            ? new CommandOptions { ExpectedVersion = ExpectedVersion.Exactly(new StreamVersion(Number(version))) }
            : CommandOptions.None;
        var command = new Post([.. accounts.Select(account => account.Name)], [.. accounts.Select(account => account.By)]);
        var request = new CommandRequest<Post>(TranscriptBook.Model.Command<Post>(), command,
            TranscriptWords.Command(Number(words[end + 1])), options);
        await SendAsync(book, book.OwnerOf(request.First.Stream), request, words[end + 1]);
    }

    private static Task ReadAsync(TranscriptBook book, string account)
    {
        var request = new ReadRequest(StreamId.For("account", Account(book, account)), TranscriptBook.Model.Aggregate(typeof(Account)));
        return SendAsync(book, book.OwnerOf(request.Stream), request, account);
    }

    private static Task ReadTogetherAsync(TranscriptBook book, string[] accounts)
    {
        var model = TranscriptBook.Model.Aggregate(typeof(Account));
        var request = new MomentRequest([.. accounts.Select(name => new Target(model.StreamOf(Account(book, name)), model, false))]);
        return SendAsync(book, book.OwnerOf(request.Targets[0].Stream), request, string.Join(' ', accounts));
    }

    private static Task SnapshotAsync(TranscriptBook book, string account)
    {
        var request = new SnapshotRequest(StreamId.For("account", Account(book, account)), TranscriptBook.Model.Aggregate(typeof(Account)));
        return SendAsync(book, book.OwnerOf(request.Stream), request, $"snapshot {account}");
    }

    /// <summary><c>outcome p0 7</c></summary>
    private static Task AskAsync(TranscriptBook book, string[] words) =>
        SendAsync(book, Running(book, words), new OutcomeRequest(TranscriptWords.Command(Number(words[1]))), $"outcome of {words[1]}");

    private static Task SendAsync(TranscriptBook book, TranscriptOwner owner, Request request, string name)
    {
        book.Names.Add(request, name);
        return owner.TurnAsync(request);
    }

    private static Sent Take(TranscriptBook book, string[] words)
    {
        var sent = Find(book, words);
        book.OnTheWay.Remove(sent);
        return sent;
    }

    /// <summary><c>p0→p1 [KIND]</c>: the oldest such message.</summary>
    private static Sent Find(TranscriptBook book, string[] words)
    {
        var pair = words[0].Split('→');
        return book.OnTheWay.Find(sent => TranscriptWords.Of(sent.From) == pair[0] && TranscriptWords.Of(sent.To) == pair[^1]
                && (words.Length == 1 || TranscriptWords.Kind(sent.Input) == words[1]))
            ?? throw new FormatException("No such message is on its way.");
    }

    private static void Release(TranscriptBook book)
    {
        book.OnTheWay.AddRange(book.Delayed);
        book.Delayed.Clear();
    }

    private static Task FlushAsync(TranscriptOwner owner, string[] words)
    {
        var entries = words.Length > 1 ? Number(words[1]) : owner.InFlight.Count;
        return entries > 0 && entries <= owner.InFlight.Count
            ? owner.FlushAsync(entries)
            : throw new FormatException($"{owner.InFlight.Count} entries are in flight.");
    }

    private static async Task TickAsync(TranscriptBook book, string time)
    {
        var left = time.EndsWith("ms", StringComparison.Ordinal)
            ? TimeSpan.FromMilliseconds(Number(time[..^2]))
            : TimeSpan.FromSeconds(Number(time.TrimEnd('s')));
        for (; left > TimeSpan.Zero; left -= book.Limits.ResendAfter)
            await book.TickAsync();
    }

    /// <summary><c>up p0 [for p1]</c>: the other partitions, or one of them, hear of it.</summary>
    private static async Task NotifyAsync(TranscriptBook book, string[] words, PartitionInput news)
    {
        TranscriptOwner[] heard = words is [_, "for", var only]
            ? [book.Running(Partition(only))]
            : [.. book.Owners.Where(owner => owner.Id != Partition(words[0]))];
        foreach (var owner in heard)
            await owner.TurnAsync(news);
    }

    /// <summary>Goes on without a fault until a message or a record of a kind was put out, and shows only that.</summary>
    private static async Task UntilAsync(TranscriptBook book, string kind)
    {
        var seen = 0;
        while (!book.Output.Skip(seen).Any(line => line.Contains($" {kind} ", StringComparison.Ordinal)))
        {
            seen = book.Output.Count;
            if (!await StepAsync(book))
                throw new FormatException($"Everything came to rest without a {kind}.");
        }
        var last = book.TakeOutput();
        foreach (var line in last.Skip(seen))
            book.Write(line);
    }

    /// <summary>Delivers, makes durable and lets time pass until nothing is left to do, and shows the accounts.</summary>
    private static async Task RestAsync(TranscriptBook book)
    {
        var until = book.Now + s_longest.Ticks;
        while (book.Now < until)
        {
            if (await StepAsync(book))
                continue;
            if (!book.Owners.Any(owner => owner.NeedsTicks))
                break;
            await book.TickAsync();
        }
        foreach (var owner in book.Owners)
        {
            if (await owner.StatusAsync() is { Length: > 0 } status)
                book.Write($"{TranscriptWords.Of(owner.Id)} has {status}");
        }
    }

    /// <summary>Delivers the oldest message, else finishes a load, else makes an entry durable.</summary>
    private static async Task<bool> StepAsync(TranscriptBook book)
    {
        if (book.OnTheWay.FirstOrDefault() is { } sent)
        {
            book.OnTheWay.RemoveAt(0);
            await book.DeliverAsync(sent);
        }
        else if (book.Owners.FirstOrDefault(owner => owner.IsAwaitingDriver) is { } waiting)
        {
            await waiting.LoadAsync();
        }
        else if (book.Owners.FirstOrDefault(owner => owner.InFlight.Count > 0) is { } writing)
        {
            await writing.FlushAsync(1);
        }
        else
        {
            return false;
        }
        return true;
    }

    private static bool Keeps(string[] words) => words.ElementAtOrDefault(1) switch
    {
        "keeping" => true,
        "losing" => false,
        _ => throw new FormatException("Write 'keeping' or 'losing': what is in flight reaches the ledger or does not."),
    };

    private static TranscriptOwner Running(TranscriptBook book, string[] words) => book.Running(Partition(words[0]));

    private static PartitionId Partition(string word) => word is ['p', var digit]
        ? new PartitionId(digit - '0')
        : throw new FormatException($"'{word}' is no partition.");

    /// <summary>Accounts that begin with a live in p0, with b in p1, with c in p2.</summary>
    private static string Account(TranscriptBook book, string name) => book.Map.Of(StreamId.For("account", name)).Value == name[0] - 'a'
        ? name
        : throw new FormatException(
            $"The account '{name}' does not live in the partition of its letter; take amy, abe, bob, ben, cat or cara.");

    private static int Number(string word) => int.Parse(word, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture);
}
