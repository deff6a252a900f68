namespace Daybook.Releases.Bank;

/// <summary>What a Bank is sent. Much of it was accepted by 0.1.0-preview and breaks a rule that came later.</summary>
internal static class BankRequests
{
    /// <summary>A journal that every Bank imports.</summary>
    public const string PlainJournal = Header + "x,2024-02-28,*,,Rent,Assets,-5.00,EUR\nx,2024-02-28,*,,Rent,Expenses,5.00,EUR\n";

    /// <summary>A journal with a soft hyphen in a name, a bell in the description, and 13 decimals.</summary>
    public const string OddJournal = Header +
        "y,2024-02-29,*,,Ring\a,Im\u00ADported,0.0000000000001,FUND\ny,2024-02-29,*,,Ring\a,Assets,-0.0000000000001,FUND\n";

    private const string Header = "id,date,flag,payee,narration,account,number,currency\n";

    /// <summary>Each is sent with the key that <see cref="KeyOf"/> gives its index, so add new ones at the end.</summary>
    public static IReadOnlyList<(string Path, string Body)> Commands { get; } =
    [
        ("/accounts", """{"account":"alice","currencies":["EUR"]}"""),
        ("/accounts", """{"account":"bob","currencies":["EUR"]}"""),
        ("/accounts", """{"account":"soft\u00ADhyphen","currencies":["EUR","E\u200BUR"]}"""),
        ("/accounts", """{"account":"a/../b","currencies":["EUR"]}"""),
        ("/accounts", """{"account":"line\u2028break","currencies":["EUR"]}"""),
        ("/deposits", """{"account":"alice","currency":"EUR","amount":"100.00"}"""),
        ("/deposits", """{"account":"alice","currency":"EUR","amount":"0.001"}"""),
        ("/deposits", """{"account":"a/../b","currency":"EUR","amount":"1000000000000000000"}"""),
        ("/deposits", """{"account":"soft\u00ADhyphen","currency":"E\u200BUR","amount":"7"}"""),
        ("/withdrawals", """{"account":"alice","currency":"EUR","amount":"0.0001"}"""),
        ("/withdrawals", """{"account":"bob","currency":"EUR","amount":"5"}"""),
        ("/withdrawals", """{"account":"bob","currency":"EUR","amount":"5.555"}"""),
        ("/transfers", """{"from":"alice","to":"bob","currency":"EUR","amount":"20"}"""),
        ("/transfers", """{"from":"alice","to":"soft\u00ADhyphen","currency":"EUR","amount":"1.005"}"""),
        ("/entries", """
            {"date":"2024-03-01","description":"Plain","legs":[
              {"account":"alice","amount":"-1","currency":"EUR"},{"account":"carol","amount":"1","currency":"EUR"}]}
            """),
        ("/entries", """
            {"date":"2024-03-02","description":"Escape\u001B","legs":[
              {"account":"..","amount":"1.0000000000001","currency":"\u202EX"},
              {"account":"carol","amount":"-1.0000000000001","currency":"\u202EX"}]}
            """),
    ];

    /// <summary>Queries whose answers every Bank must give alike.</summary>
    public static IReadOnlyList<string> Queries { get; } =
    [
        "/balances", "/accounts/alice", "/accounts/alice?at=2", "/accounts/soft%C2%ADhyphen", $"/entries/{KeyOf(14)}",
        $"/entries/{KeyOf(15)}",
    ];

    public static string KeyOf(int command) => new Guid(command, 0, 0, [0, 0, 0, 0, 0, 0, 0, 2]).ToString();
}
