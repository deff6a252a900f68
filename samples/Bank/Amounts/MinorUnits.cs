namespace Bank.Amounts;

/// <summary>The decimals of the currencies of ISO 4217.</summary>
public static class MinorUnits
{
    private const string None = "BIF CLP DJF GNF ISK JPY KMF KRW PYG RWF UGX UYI VND VUV XAF XOF XPF";
    private const string Three = "BHD IQD JOD KWD LYD OMR TND";
    private const string Four = "CLF UYW";
    private const string Two =
        "AED AFN ALL AMD ANG AOA ARS AUD AWG AZN BAM BBD BDT BGN BMD BND BOB BOV BRL BSD BTN BWP BYN BZD CAD CDF CHE CHF CHW CNY COP COU CRC "
        + "CUP CVE CZK DKK DOP DZD EGP ERN ETB EUR FJD FKP GBP GEL GHS GIP GMD GTQ GYD HKD HNL HTG HUF IDR ILS INR IRR JMD KES KGS KHR " +
        "KPW KYD "
        + "KZT LAK LBP LKR LRD LSL MAD MDL MGA MKD MMK MNT MOP MRU MUR MVR MWK MXN MXV MYR MZN NAD NGN NIO NOK NPR NZD PAB PEN PGK PHP " +
        "PKR PLN "
        + "QAR RON RSD RUB SAR SBD SCR SDG SEK SGD SHP SLE SOS SRD SSP STN SVC SYP SZL THB TJS TMT TOP TRY TTD TWD TZS UAH USD USN UYU " +
        "UZS VED "
        + "VES WST XCD XCG YER ZAR ZMW ZWG $ \u20ac \u00a3";

    private static readonly Dictionary<string, int> Decimals = new[] { (None, 0), (Two, 2), (Three, 3), (Four, 4) }
        .SelectMany(x => x.Item1.Split(' ').Select(code => KeyValuePair.Create(code, x.Item2)))
        .ToDictionary(StringComparer.Ordinal);

    /// <summary>The decimals of every currency, by its code.</summary>
    public static IReadOnlyDictionary<string, int> All => Decimals;

    /// <summary>The same value, written with the decimals of its currency. Fractions of a minor unit are kept, never rounded.</summary>
    public static Money Scaled(Money money)
    {
        if (Of(money.Currency) is not { } decimals)
            return money;
        var scale = Math.Max(decimals, ExactDecimal.Decimals(money.Amount));
        return money with { Amount = decimal.Round(money.Amount, scale) + new decimal(0, 0, 0, isNegative: false, (byte)scale) };
    }

    /// <summary>The decimals of a currency; null for anything else, such as a commodity.</summary>
    public static int? Of(Currency currency) => Decimals.TryGetValue(currency.Code, out var decimals) ? decimals : null;
}
