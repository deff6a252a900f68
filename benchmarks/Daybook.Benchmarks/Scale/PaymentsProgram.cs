using System.Diagnostics;
using System.Globalization;
using Daybook.Benchmarks.Measuring;
using Daybook.Benchmarks.Scenarios;
using Daybook.Servers.Processes;

namespace Daybook.Benchmarks.Scale;

/// <summary>One phase of <c>payments</c> in a child process: this program, started again. It reports, and is then killed.</summary>
internal sealed class PaymentsProgram(string folder, long count, int partitions, int clients, bool isTimeOrdered)
{
    public const string Verb = "payments-phase";
    public const string Write = "write";
    public const string Reopen = "reopen";

    private const int Samples = 10_000;
    private const int ProgressEvery = 1_000_000;

    private readonly CountingFiles _files = new();

    /// <summary>Runs a phase, and kills its process with the book still open. Its other output goes to standard error.</summary>
    /// <exception cref="InvalidOperationException">The process ended by itself, for example because it ran out of memory.</exception>
    public static async Task<Report> MeasureAsync(string phase, string folder, long count, BenchmarkArguments arguments)
    {
        string[] limit = arguments.HeapLimit is { } mebibytes ? [$"DOTNET_GCHeapHardLimit={(long)mebibytes << 20:X}"] : [];
        await using var child = ServerProcess.Start("env",
        [
            .. limit, "dotnet", "exec", Path.Combine(AppContext.BaseDirectory, "Daybook.Benchmarks.dll"),
            Verb, phase, folder, $"{count}", $"{arguments.Partitions}", $"{arguments.InFlight ?? 1000}",
            arguments.TimeOrdered ? "1" : "0",
        ]);
        while (await child.NextLineAsync() is { } line)
        {
            if (line.StartsWith('{'))
                return new Report("payments", arguments.Json).Add("phase", phase).Add("count", count).AddFigures(line);
            Console.Error.WriteLine(line);
        }
        throw new InvalidOperationException(
            $"The phase '{phase}' of {count} payments ended with exit code {await child.WaitForExitAsync()}. Its output is above.");
    }

    public static async Task<int> RunAsync(string[] args)
    {
        var numbers = Array.ConvertAll(args[2..], text => long.Parse(text, CultureInfo.InvariantCulture));
        var program = new PaymentsProgram(args[1], numbers[0], (int)numbers[1], (int)numbers[2], numbers[3] == 1);
        try
        {
            await program.ReportAsync(args[0]);
            return 0;
        }
        catch (Exception e) when (e is InvalidOperationException or DaybookException)
        {
            Console.Error.WriteLine(e); // left unhandled, it would abort the process and may dump its heap
            return 1;
        }
    }

    private async Task ReportAsync(string phase)
    {
        using var heap = new HeapMeter();
        var report = new Report(Verb, json: true).Add("heap_limit_mib", GC.GetGCMemoryInfo().TotalAvailableMemoryBytes >> 20);
        await using var book = await (phase == Write ? WriteAsync(report) : ReopenAsync(report));
        heap.AddTo(report).Print();
        await Console.In.ReadLineAsync();
    }

    private async Task<Book> WriteAsync(Report report)
    {
        var book = await OpenAsync();
        var clock = Stopwatch.StartNew();
        var writing = await _files.DuringAsync(() => ClosedLoop.RepeatAsync(clients, count, number =>
        {
            if (number > 0 && number % ProgressEvery == 0)
                Console.Error.WriteLine($"{number} of {count} payments");
            return PayAsync(book, number);
        }));
        report.Add("ops_per_s", count / clock.Elapsed.TotalSeconds).Add("written_bytes_per_payment", (double)writing.BytesWritten / count)
            .Add("read_bytes_per_payment", (double)writing.BytesRead / count).Add("store_reads_per_create", (double)writing.Reads / count);
        return book;
    }

    private async Task<Book> ReopenAsync(Report report)
    {
        var clock = Stopwatch.StartNew();
        var book = await OpenAsync();
        await PayAsync(book, count);
        report.Add("first_command_s", clock.Elapsed.TotalSeconds).Add("open_bytes", _files.Total.BytesRead)
            .Add("open_store_bytes", _files.BytesToOpenStore);

        var samples = Math.Min(Samples, count);
        var creating = await SampleAsync(samples, i => PayAsync(book, count + 1 + i));
        var loading = await SampleAsync(samples, i => ExpectStoredAsync(book, count - 1 - (i * count / samples)));
        await SampleAsync(samples, i => ExpectRejectedAsync(book, i * count / samples));
        report.Add("store_reads_per_create", (double)creating.Reads / samples).Add("store_reads_per_load", (double)loading.Reads / samples)
            .Add("read_bytes_per_load", (double)loading.BytesRead / samples).Add("verified", samples);
        return book;
    }

    private ValueTask<Book> OpenAsync() =>
        _files.OpenBookAsync(new DaybookBuilder().AddHandlers(typeof(PaymentHandlers)).AddJson(BenchmarkJson.Default), folder, partitions);

    private Task<FileTraffic> SampleAsync(long samples, Func<long, ValueTask> operation) =>
        _files.DuringAsync(() => ClosedLoop.RepeatAsync(clients, samples, operation));

    private Pay Numbered(long number) => Pay.Numbered(number, isTimeOrdered);

    private CommandId NewId() => isTimeOrdered ? new CommandId(Ids.NextTimeOrdered()) : BenchmarkBook.NewId();

    private async ValueTask PayAsync(Book book, long number) =>
        BenchmarkBook.Accepted(await book.SendAsync(Numbered(number), NewId()));

    private async ValueTask ExpectStoredAsync(Book book, long number)
    {
        var sent = Numbered(number);
        var found = await book.ReadAsync<SettledPayment>(sent.Payment);
        if (found.Version.Value != 1 || found.State != new SettledPayment(sent.Cents, sent.Currency))
            throw new InvalidOperationException($"{sent} was acknowledged, but the book has {found}.");
    }

    private async ValueTask ExpectRejectedAsync(Book book, long number)
    {
        var outcome = await book.SendAsync(Numbered(number), NewId());
        if (outcome is not Outcome.Rejected)
            throw new InvalidOperationException($"{Numbered(number)} exists, but paying it again gave {outcome}.");
    }
}
