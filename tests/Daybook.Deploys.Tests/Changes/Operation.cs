using System.Text.Json;

namespace Daybook.Deploys.Tests.Changes;

internal enum OperationKind
{
    Deposit,
    DepositWithBonus,
    Transfer,
    Refund,
    Claim,
    Clip,
    Remind,
    Hold,
    Free,
}

/// <summary>What a user asks for, whichever release gets the request.</summary>
/// <param name="Kind">What to do.</param>
/// <param name="Key">The number of the account, voucher, coupon or bell.</param>
/// <param name="Other">The account that receives a transfer.</param>
/// <param name="Amount">The money, or the weight of a timer.</param>
internal sealed record Operation(OperationKind Kind, int Key, int Other, int Amount)
{
    public const int Fee = 3;

    public Guid Id { get; } = Guid.NewGuid();

    public int Bonus => Kind == OperationKind.DepositWithBonus ? 1000 : 0;

    /// <summary>Fills the members that a release's command has, under any name that a change gives them.</summary>
    public object ToCommand(Type type) => JsonSerializer.SerializeToElement(new
    {
        Id,
        Account = KeyOf(Key),
        Other = KeyOf(Other),
        Bell = Key,
        Code = $"ABCDEF00-0000-0000-0000-{Key:D12}",
        Amount = $"{Amount}",
        Sum = $"{Amount}",
        Fee,
        Bonus,
    }).Deserialize(type, JsonSerializerOptions.Web)!;

    private static object KeyOf(int number) => new { Region = "north", Area = "north", Number = number, Branch = 1 };
}
