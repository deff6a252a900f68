using System.Text.Json.Serialization;
using Bank.Amounts;

namespace Bank.Accounts;

/// <summary>The name of an account, such as <c>alice</c> or <c>Assets:US:ETrade</c>.</summary>
/// <param name="Value">Compared ordinally. It is validated where it enters the bank, not here, so every stored name can be read.</param>
[JsonConverter(typeof(AccountIdConverter))]
public readonly record struct AccountId(string Value)
{
    private const string Category = "account";

    /// <summary>The stream of its events.</summary>
    internal StreamId Stream => StreamId.For(Category, Value);

    /// <summary>The account that a stream belongs to; null for other streams.</summary>
    public static AccountId? Of(StreamId stream) => stream.Category == Category ? new AccountId(stream.Key) : null;

    /// <inheritdoc/>
    public override string ToString() => Value;

    private sealed class AccountIdConverter : TextValueConverter<AccountId>
    {
        protected override AccountId Parse(string text) => new(text);

        protected override string TextOf(AccountId value) => value.Value;
    }
}
