namespace Daybook.Deploys.Tests.Changes;

/// <summary>One version of the application. <see cref="ReleaseSource"/> turns it into code.</summary>
internal sealed record Release
{
    /// <summary>Identifies the release in replies.</summary>
    public int Number { get; init; }

    /// <summary>The lists that are written backwards, by their names in <see cref="ReleaseSource"/>.</summary>
    public string[] Reversed { get; init; } = [];

    /// <summary>Further calls on the builder.</summary>
    public string Calls { get; init; } = "";

    public string KeyClass { get; init; } = "AccountKey";
    public Member? KeyRegion { get; init; } = new("string", "Region");
    public Member KeyNumber { get; init; } = new("int", "Number");
    public Member? KeyExtra { get; init; }
    public string VoucherKey { get; init; } = "string";

    public string AccountClass { get; init; } = "Account";
    public string AccountCategory { get; init; } = "account";
    public bool IsAccountMutable { get; init; }
    public Member StateBalance { get; init; } = new("long", "Balance");
    public Member? StateCount { get; init; } = new("int", "Count");
    public Member? StateExtra { get; init; }
    public bool HasVouchers { get; init; } = true;
    public bool HasCoupons { get; init; }

    public string EventClass { get; init; } = "Deposited";
    public string EventKind { get; init; } = "record";
    public Member EventAmount { get; init; } = new("int", "Amount");
    public Member? EventNote { get; init; } = new("string?", "Note");
    public Member? EventExtra { get; init; }

    /// <summary>Whether handlers give <see cref="EventExtra"/> a value although it is optional.</summary>
    public bool SetsEventExtra { get; init; }

    /// <summary>The stored names of events that the account folds without effect.</summary>
    public string[] KnownNotes { get; init; } = ["noted"];
    public string[] EmittedNotes { get; init; } = ["noted"];

    public string CommandClass { get; init; } = "Deposit";
    public string CommandKind { get; init; } = "record";
    public Member CommandAmount { get; init; } = new("int", "Amount");
    public bool HasFee { get; init; } = true;
    public Member? CommandBonus { get; init; }
    public bool HasTransfers { get; init; } = true;
    public bool HasRefunds { get; init; }

    public Projection[] Projections { get; init; } = [new("balances"), new("totals")];
    public string[] Reactions { get; init; } = ["receipts", "audits"];
    public string ReactionClass { get; init; } = "Send";

    public string[] KnownTimerCommands { get; init; } = ["Ring"];
    public string TimerCommand { get; init; } = "Ring";
    public Member TimerWeight { get; init; } = new("int", "Weight");
    public bool HasTimerExtra { get; init; }

    /// <summary>The number of timers that a reminder sets.</summary>
    public int Reminders { get; init; } = 1;

    /// <summary>The name of the timers that stay pending until they are cancelled.</summary>
    public string HoldName { get; init; } = "hold";

    public Release Reversing(string list) => this with { Reversed = [.. Reversed, list] };

    /// <summary>The class of the command for an operation; null if this release has none.</summary>
    public string? CommandFor(OperationKind kind) => kind switch
    {
        OperationKind.Deposit or OperationKind.DepositWithBonus => CommandClass,
        OperationKind.Transfer when !HasTransfers => null,
        OperationKind.Refund when !HasRefunds => null,
        OperationKind.Claim when !HasVouchers => null,
        OperationKind.Clip when !HasCoupons => null,
        _ => kind.ToString(),
    };
}

/// <summary>A parameter of a positional record.</summary>
internal sealed record Member(string Type, string Name, string Attribute = "", bool IsOptional = false)
{
    public override string ToString() => $"{Attribute} {Type} {Name}{(IsOptional ? " = default" : "")}";
}

/// <summary>A projection with the balance of each account, as a number of the given type.</summary>
internal sealed record Projection(string Name, int Version = 1, string Type = "long");
