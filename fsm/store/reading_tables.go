package store

// The tables by which conditions read languages and countries. The codes are those of ISO 639 and ISO 3166-1. The English,
// German and native names come from the Unicode CLDR 48 (Unicode License v3, https://www.unicode.org/license.txt), with some
// everyday names added. A name that two entries would share is left out.
//
// Invariant: these are the tables of feature.AnswerReadings, and they never change. A later level that needs more names adds
// tables of its own, and uses them only from that level on.

// languageTable has a code at the start of each line, and then its other spellings.
//
//nolint:misspell // German
const languageTable = `
aa|aar|Afar
ab|abk|Abkhazian|Abchasisch
ae|ave|Avestan|Avestisch
af|afr|Afrikaans
ak|aka|Akan
am|amh|Amharic|Amharisch
an|arg|Aragonese|Aragonesisch
ar|ara|Arabic|Arabisch|العربية
as|asm|Assamese|Assamesisch
av|ava|Avaric|Awarisch
ay|aym|Aymara
az|aze|Azerbaijani|Aserbaidschanisch|azərbaycan
ba|bak|Bashkir|Baschkirisch|башҡорт
be|bel|Belarusian|Belarussisch|беларуская
bg|bul|Bulgarian|Bulgarisch|български
bi|bis|Bislama
bm|bam|Bambara|bamanakan
bn|ben|Bangla|Bengalisch|Bengali
bo|bod|tib|Tibetan|Tibetisch
br|bre|Breton|Bretonisch|brezhoneg
bs|bos|Bosnian|Bosnisch|bosanski
ca|cat|Catalan|Katalanisch|català
ce|che|Chechen|Tschetschenisch|нохчийн
ch|cha|Chamorro
co|cos|Corsican|Korsisch
cr|cre|Cree
cs|ces|cze|Czech|Tschechisch|čeština
cu|chu|Church Slavic|Kirchenslawisch
cv|chv|Chuvash|Tschuwaschisch|чӑваш чӗлхи
cy|cym|wel|Welsh|Walisisch|Cymraeg
da|dan|Danish|Dänisch|Daenisch|dansk
de|deu|ger|German|Deutsch
dv|div|Divehi|Dhivehi
dz|dzo|Dzongkha
ee|ewe|eʋegbe
el|ell|gre|Greek|Griechisch|Ελληνικά
en|eng|English|Englisch
eo|epo|Esperanto
es|spa|Spanish|Spanisch|español|Castellano
et|est|Estonian|Estnisch|eesti
eu|eus|baq|Basque|Baskisch|euskara
fa|fas|per|Persian|Persisch|فارسی|Farsi
ff|ful|Fula|Pulaar
fi|fin|Finnish|Finnisch|suomi
fil|Filipino
fj|fij|Fijian|Fidschi
fo|fao|Faroese|Färöisch|Faeroeisch|føroyskt
fr|fra|fre|French|Französisch|Franzoesisch|français
fy|fry|Western Frisian|Westfriesisch|Frysk
ga|gle|Irish|Irisch|Gaeilge
gd|gla|Scottish Gaelic|Gälisch (Schottland)|Gaelisch (Schottland)|Gàidhlig
gl|glg|Galician|Galicisch|galego
gn|grn|Guarani
gsw|Swiss German|Schweizerdeutsch|Schwiizertüütsch|Schwyzerdütsch
gu|guj|Gujarati
gv|glv|Manx|Gaelg
ha|hau|Hausa|Haussa
he|heb|Hebrew|Hebräisch|Hebraeisch|עברית
hi|hin|Hindi|हिन्दी
ho|hmo|Hiri Motu
hr|hrv|Croatian|Kroatisch|hrvatski
ht|hat|Haitian Creole|Haiti-Kreolisch
hu|hun|Hungarian|Ungarisch|magyar
hy|hye|arm|Armenian|Armenisch
hz|her|Herero
ia|ina|Interlingua
id|ind|Indonesian|Indonesisch|Indonesia|Bahasa Indonesia
ie|ile|Interlingue
ig|ibo|Igbo
ii|iii|Sichuan Yi
ik|ipk|Inupiaq|Inupiak
io|ido
is|isl|ice|Icelandic|Isländisch|Islaendisch|íslenska
it|ita|Italian|Italienisch|italiano
iu|iku|Inuktitut
ja|jpn|Japanese|Japanisch|日本語
jv|jav|Javanese|Javanisch|Jawa
ka|kat|geo|Georgian|Georgisch
kg|kon|Kongo|Kongolesisch
ki|kik|Kikuyu|Gikuyu
kj|kua|Kuanyama|Kwanyama
kk|kaz|Kazakh|Kasachisch|қазақ тілі
kl|kal|Kalaallisut|Grönländisch|Groenlaendisch
km|khm|Khmer
kn|kan|Kannada
ko|kor|Korean|Koreanisch|한국어
kr|kau|Kanuri
ks|kas|Kashmiri|Kaschmiri
ku|kur|Kurdish|Kurdisch|kurdî (kurmancî)
kv|kom|Komi
kw|cor|Cornish|Kornisch|kernewek
ky|kir|Kyrgyz|Kirgisisch|кыргызча
la|lat|Latin|Latein
lb|ltz|Luxembourgish|Luxemburgisch|Lëtzebuergesch
lg|lug|Ganda|Luganda
li|lim|Limburgish|Limburgisch
ln|lin|Lingala
lo|lao|Laotisch
lt|lit|Lithuanian|Litauisch|lietuvių
lu|lub|Luba-Katanga|Tshiluba
lv|lav|Latvian|Lettisch|latviešu
mg|mlg|Malagasy
mh|mah|Marshallese|Marschallesisch
mi|mri|mao|Māori
mk|mkd|mac|Macedonian|Mazedonisch|македонски
ml|mal|Malayalam
mn|mon|Mongolian|Mongolisch|монгол
mr|mar|Marathi
ms|msa|may|Malay|Malaiisch|Melayu|Bahasa Melayu
mt|mlt|Maltese|Maltesisch|Malti
my|mya|bur|Burmese|Birmanisch
na|nau|Nauru|Nauruisch
nb|nob|Norwegian Bokmål|Norwegisch (Bokmål)|norsk bokmål|Bokmål
nd|nde|North Ndebele|Nord-Ndebele|isiNdebele
ne|nep|Nepali|Nepalesisch
ng|ndo|Ndonga
nl|nld|dut|Dutch|Niederländisch|Niederlaendisch|Nederlands|Flemish|Holländisch
nn|nno|Norwegian Nynorsk|Norwegisch (Nynorsk)|norsk nynorsk|Nynorsk
no|nor|Norwegian|Norwegisch|norsk
nr|nbl|South Ndebele|Süd-Ndebele|Sued-Ndebele
nv|nav|Navajo
ny|nya|Nyanja
oc|oci|Occitan|Okzitanisch
oj|oji|Ojibwa
om|orm|Oromo|Oromoo
or|ori|Odia|Oriya
os|oss|Ossetic|Ossetisch|ирон
pa|pan|Punjabi
pi|pli|Pali
pl|pol|Polish|Polnisch|polski
ps|pus|Pashto|Paschtu
pt|por|Portuguese|Portugiesisch|português
qu|que|Quechua|Runasimi
rm|roh|Romansh|Rätoromanisch|Raetoromanisch|rumantsch
rn|run|Rundi|Ikirundi
ro|ron|rum|Romanian|Rumänisch|Rumaenisch|română
ru|rus|Russian|Russisch|русский
rw|kin|Kinyarwanda|Ikinyarwanda
sa|san|Sanskrit
sc|srd|Sardinian|Sardisch|sardu
sd|snd|Sindhi
se|sme|Northern Sami|Nordsamisch|davvisámegiella
sg|sag|Sango
si|sin|Sinhala|Singhalesisch
sk|slk|slo|Slovak|Slowakisch|slovenčina
sl|slv|Slovenian|Slowenisch|slovenščina|Slovene
sm|smo|Samoan|Samoanisch
sn|sna|Shona|chiShona
so|som|Somali|Soomaali
sq|sqi|alb|Albanian|Albanisch|shqip
sr|srp|Serbian|Serbisch|српски|srpski
ss|ssw|Swati|Swazi
st|sot|Southern Sotho|Süd-Sotho|Sued-Sotho|Sesotho
su|sun|Sundanese|Sundanesisch|Basa Sunda
sv|swe|Swedish|Schwedisch|svenska
sw|swa|Swahili|Suaheli|Kiswahili
ta|tam|Tamil
te|tel|Telugu
tg|tgk|Tajik|Tadschikisch|тоҷикӣ
th|tha|Thai|Thailändisch|Thailaendisch|ไทย
ti|tir|Tigrinya
tk|tuk|Turkmen|Turkmenisch|türkmen dili
tl|tgl|Tagalog
tn|tsn|Tswana|Setswana
to|ton|Tongan|Tongaisch|lea fakatonga
tr|tur|Turkish|Türkisch|Tuerkisch|Türkçe
ts|tso|Tsonga
tt|tat|Tatar|Tatarisch|татар
ty|tah|Tahitian|Tahitisch
ug|uig|Uyghur|Uigurisch
uk|ukr|Ukrainian|Ukrainisch|українська
ur|urd|Urdu
uz|uzb|Uzbek|Usbekisch
ve|ven|Venda
vi|vie|Vietnamese|Vietnamesisch|Tiếng Việt
vo|vol|Volapük|Volapuek
wa|wln|Walloon|Wallonisch
wo|wol|Wolof
xh|xho|Xhosa|IsiXhosa
yi|yid|Yiddish|Jiddisch
yo|yor|Yoruba|Èdè Yorùbá
yue|Cantonese|Kantonesisch
yue|Cantonese|Kantonesisch|粵語|粤语
za|zha|Zhuang|Vahcuengh
zh|zho|chi|Chinese|Chinesisch|中文|Mandarin
zu|zul|Zulu|isiZulu
`

// countryTable has the format of languageTable.
//
//nolint:misspell // German
const countryTable = `
AD|AND|Andorra
AE|ARE|United Arab Emirates|Vereinigte Arabische Emirate|UAE|VAE
AF|AFG|Afghanistan
AG|ATG|Antigua & Barbuda|Antigua and Barbuda|Antigua und Barbuda
AI|AIA|Anguilla
AL|ALB|Albania|Albanien|Shqipëri
AM|ARM|Armenia|Armenien
AO|AGO|Angola
AQ|ATA|Antarctica|Antarktis
AR|ARG|Argentina|Argentinien
AS|ASM|American Samoa|Amerikanisch-Samoa
AT|AUT|Austria|Österreich|Oesterreich
AU|AUS|Australia|Australien
AW|ABW|Aruba
AX|ALA|Åland Islands|Ålandinseln|Åland
AZ|AZE|Azerbaijan|Aserbaidschan|Azərbaycan
BA|BIH|Bosnia & Herzegovina|Bosnia and Herzegovina|Bosnien und Herzegowina|Bosna i Hercegovina
BB|BRB|Barbados
BD|BGD|Bangladesh|Bangladesch
BE|BEL|Belgium|Belgien|België|Belgique
BF|BFA|Burkina Faso
BG|BGR|Bulgaria|Bulgarien|България
BH|BHR|Bahrain
BI|BDI|Burundi|Uburundi
BJ|BEN|Benin
BL|BLM|St. Barthélemy|Saint Barthélemy
BM|BMU|Bermuda
BN|BRN|Brunei|Brunei Darussalam
BO|BOL|Bolivia|Bolivia, Plurinational State of|Bolivien
BQ|BES|Caribbean Netherlands|Bonaire, Sint Eustatius and Saba|Karibische Niederlande
BR|BRA|Brazil|Brasilien|Brasil
BS|BHS|Bahamas
BT|BTN|Bhutan
BV|BVT|Bouvet Island|Bouvetinsel|Bouvetøya
BW|BWA|Botswana|Botsuana
BY|BLR|Belarus|Беларусь
BZ|BLZ|Belize
CA|CAN|Canada|Kanada
CC|CCK|Cocos (Keeling) Islands|Kokosinseln|Kepulauan Cocos (Keeling)
CD|COD|Congo - Kinshasa|Congo, The Democratic Republic of the|Kongo-Kinshasa
CF|CAF|Central African Republic|Zentralafrikanische Republik|Ködörösêse tî Bêafrîka
CG|COG|Congo - Brazzaville|Kongo-Brazzaville
CH|CHE|Switzerland|Schweiz|Suisse|Svizzera
CI|CIV|Côte d’Ivoire|Ivory Coast|Elfenbeinküste
CK|COK|Cook Islands|Cookinseln
CL|CHL|Chile
CM|CMR|Cameroon|Kamerun|Cameroun
CN|CHN|China|中国
CO|COL|Colombia|Kolumbien
CR|CRI|Costa Rica
CU|CUB|Cuba|Kuba
CV|CPV|Cape Verde|Cabo Verde
CW|CUW|Curaçao
CX|CXR|Christmas Island|Weihnachtsinsel
CY|CYP|Cyprus|Zypern|Κύπρος
CZ|CZE|Czechia|Tschechien|Česko|Czech Republic
DE|DEU|Germany|Deutschland|BRD
DJ|DJI|Djibouti|Dschibuti
DK|DNK|Denmark|Dänemark|Daenemark|Danmark
DM|DMA|Dominica
DO|DOM|Dominican Republic|Dominikanische Republik|República Dominicana
DZ|DZA|Algeria|Algerien
EC|ECU|Ecuador
EE|EST|Estonia|Estland|Eesti
EG|EGY|Egypt|Ägypten|Aegypten
EH|ESH|Western Sahara|Westsahara
ER|ERI|Eritrea
ES|ESP|Spain|Spanien|España
ET|ETH|Ethiopia|Äthiopien|Aethiopien
FI|FIN|Finland|Finnland|Suomi
FJ|FJI|Fiji|Fidschi
FK|FLK|Falkland Islands|Falkland Islands (Malvinas)|Falklandinseln
FM|FSM|Micronesia|Micronesia, Federated States of|Mikronesien
FO|FRO|Faroe Islands|Färöer|Faeroeer|Føroyar
FR|FRA|France|Frankreich
GA|GAB|Gabon|Gabun
GB|GBR|United Kingdom|Vereinigtes Königreich|Vereinigtes Koenigreich|UK|U.K.|Great Britain|Britain|Großbritannien|England
GB|Scotland|Schottland|Wales|Northern Ireland|Nordirland
GD|GRD|Grenada
GE|GEO|Georgia|Georgien
GF|GUF|French Guiana|Französisch-Guayana|Franzoesisch-Guayana|Guyane française
GG|GGY|Guernsey
GH|GHA|Ghana|Gaana
GI|GIB|Gibraltar
GL|GRL|Greenland|Grönland|Groenland|Kalaallit Nunaat
GM|GMB|Gambia
GN|GIN|Guinea|Guinée
GP|GLP|Guadeloupe
GQ|GNQ|Equatorial Guinea|Äquatorialguinea|Aequatorialguinea|Guinea Ecuatorial
GR|GRC|Greece|Griechenland|Ελλάδα
GS|SGS|South Georgia & South Sandwich Islands|South Georgia and South Sandwich Islands
GS|South Georgia and the South Sandwich Islands|Südgeorgien und die Südlichen Sandwichinseln
GS|Suedgeorgien und die Suedlichen Sandwichinseln
GT|GTM|Guatemala
GU|GUM|Guam
GW|GNB|Guinea-Bissau|Guiné-Bissau
GY|GUY|Guyana
HK|HKG|Hong Kong SAR China|Hong Kong|Sonderverwaltungsregion Hongkong|中国香港特别行政区|Hongkong
HM|HMD|Heard & McDonald Islands|Heard and McDonald Islands|Heard Island and McDonald Islands|Heard und McDonaldinseln
HN|HND|Honduras
HR|HRV|Croatia|Kroatien|Hrvatska
HT|HTI|Haiti
HU|HUN|Hungary|Ungarn|Magyarország
ID|IDN|Indonesia|Indonesien
IE|IRL|Ireland|Irland
IL|ISR|Israel
IM|IMN|Isle of Man
IN|IND|India|Indien
IO|IOT|British Indian Ocean Territory|Britisches Territorium im Indischen Ozean
IQ|IRQ|Iraq|Irak
IR|IRN|Iran|Iran, Islamic Republic of
IS|ISL|Iceland|Island
IT|ITA|Italy|Italien|Italia
JE|JEY|Jersey
JM|JAM|Jamaica|Jamaika
JO|JOR|Jordan|Jordanien
JP|JPN|Japan|日本
KE|KEN|Kenya|Kenia
KG|KGZ|Kyrgyzstan|Kirgisistan|Кыргызстан
KH|KHM|Cambodia|Kambodscha
KI|KIR|Kiribati
KM|COM|Comoros|Komoren
KN|KNA|St. Kitts & Nevis|St. Kitts and Nevis|Saint Kitts and Nevis|St. Kitts und Nevis
KP|PRK|North Korea|Korea, Democratic People's Republic of|Nordkorea|북한
KR|KOR|South Korea|Korea, Republic of|Südkorea|Suedkorea|대한민국|Republic of Korea
KW|KWT|Kuwait
KY|CYM|Cayman Islands|Kaimaninseln
KZ|KAZ|Kazakhstan|Kasachstan|Казахстан
LA|LAO|Laos|Lao People's Democratic Republic
LB|LBN|Lebanon|Libanon
LC|LCA|St. Lucia|Saint Lucia
LI|LIE|Liechtenstein
LK|LKA|Sri Lanka
LR|LBR|Liberia
LS|LSO|Lesotho
LT|LTU|Lithuania|Litauen|Lietuva
LU|LUX|Luxembourg|Luxemburg
LV|LVA|Latvia|Lettland|Latvija
LY|LBY|Libya|Libyen
MA|MAR|Morocco|Marokko
MC|MCO|Monaco
MD|MDA|Moldova|Moldova, Republic of|Republik Moldau|Republica Moldova
ME|MNE|Montenegro|Црна Гора
MF|MAF|St. Martin|Saint Martin|Saint Martin (French part)
MG|MDG|Madagascar|Madagaskar|Madagasikara
MH|MHL|Marshall Islands|Marshallinseln
MK|MKD|North Macedonia|Nordmazedonien|Северна Македонија
ML|MLI|Mali
MM|MMR|Myanmar (Burma)|Myanmar|Burma
MN|MNG|Mongolia|Mongolei|Монгол
MO|MAC|Macao SAR China|Macao|Sonderverwaltungsregion Macau|中国澳门特别行政区
MP|MNP|Northern Mariana Islands|Nördliche Marianen|Noerdliche Marianen
MQ|MTQ|Martinique
MR|MRT|Mauritania|Mauretanien
MS|MSR|Montserrat
MT|MLT|Malta
MU|MUS|Mauritius|Maurice
MV|MDV|Maldives|Malediven
MW|MWI|Malawi
MX|MEX|Mexico|Mexiko
MY|MYS|Malaysia
MZ|MOZ|Mozambique|Mosambik|Moçambique
NA|NAM|Namibia|Namibië
NC|NCL|New Caledonia|Neukaledonien|Nouvelle-Calédonie
NE|NER|Niger|Nijar
NF|NFK|Norfolk Island|Norfolkinsel
NG|NGA|Nigeria
NI|NIC|Nicaragua
NL|NLD|Netherlands|Niederlande|Nederland|Holland|The Netherlands
NO|NOR|Norway|Norwegen|Norge
NP|NPL|Nepal
NR|NRU|Nauru
NU|NIU|Niue
NZ|NZL|New Zealand|Neuseeland
OM|OMN|Oman
PA|PAN|Panama
PE|PER|Peru
PF|PYF|French Polynesia|Französisch-Polynesien|Franzoesisch-Polynesien|Polynésie française
PG|PNG|Papua New Guinea|Papua-Neuguinea
PH|PHL|Philippines|Philippinen|Pilipinas
PK|PAK|Pakistan
PL|POL|Poland|Polen|Polska
PM|SPM|St. Pierre & Miquelon|St. Pierre and Miquelon|Saint Pierre and Miquelon|St. Pierre und Miquelon
PM|Saint-Pierre-et-Miquelon
PN|PCN|Pitcairn Islands|Pitcairn|Pitcairninseln
PR|PRI|Puerto Rico
PS|PSE|Palestinian Territories|Palestine, State of|Palästinensische Autonomiegebiete|Palaestinensische Autonomiegebiete
PT|PRT|Portugal
PW|PLW|Palau
PY|PRY|Paraguay
QA|QAT|Qatar|Katar
RE|REU|Réunion|La Réunion
RO|ROU|Romania|Rumänien|Rumaenien
RS|SRB|Serbia|Serbien|Србија
RU|RUS|Russia|Russian Federation|Russland|Россия
RW|RWA|Rwanda|Ruanda|U Rwanda
SA|SAU|Saudi Arabia|Saudi-Arabien
SB|SLB|Solomon Islands|Salomonen
SC|SYC|Seychelles|Seychellen
SD|SDN|Sudan
SE|SWE|Sweden|Schweden|Sverige
SG|SGP|Singapore|Singapur
SH|SHN|St. Helena|Saint Helena|Saint Helena, Ascension and Tristan da Cunha
SI|SVN|Slovenia|Slowenien|Slovenija
SJ|SJM|Svalbard & Jan Mayen|Svalbard and Jan Mayen|Spitzbergen und Jan Mayen|Svalbard og Jan Mayen
SK|SVK|Slovakia|Slowakei|Slovensko
SL|SLE|Sierra Leone
SM|SMR|San Marino
SN|SEN|Senegal|Senegaal
SO|SOM|Somalia|Soomaaliya
SR|SUR|Suriname
SS|SSD|South Sudan|Südsudan|Suedsudan
ST|STP|São Tomé & Príncipe|São Tomé and Príncipe|São Tomé und Príncipe|São Tomé e Príncipe
SV|SLV|El Salvador
SX|SXM|Sint Maarten|Sint Maarten (Dutch part)
SY|SYR|Syria|Syrian Arab Republic|Syrien
SZ|SWZ|Eswatini
TC|TCA|Turks & Caicos Islands|Turks and Caicos Islands|Turks- und Caicosinseln
TD|TCD|Chad|Tschad
TF|ATF|French Southern Territories|Französische Süd- und Antarktisgebiete|Franzoesische Sued- und Antarktisgebiete
TF|Terres australes françaises
TG|TGO|Togo
TH|THA|Thailand
TJ|TJK|Tajikistan|Tadschikistan|Тоҷикистон
TK|TKL|Tokelau
TL|TLS|Timor-Leste
TM|TKM|Turkmenistan
TN|TUN|Tunisia|Tunesien
TO|TON|Tonga
TR|TUR|Türkiye|Türkei|Tuerkei|Turkey
TT|TTO|Trinidad & Tobago|Trinidad and Tobago|Trinidad und Tobago
TV|TUV|Tuvalu
TW|TWN|Taiwan|Taiwan, Province of China|台湾
TZ|TZA|Tanzania|Tanzania, United Republic of|Tansania
UA|UKR|Ukraine|Україна
UG|UGA|Uganda
UM|UMI|U.S. Outlying Islands|United States Minor Outlying Islands|Amerikanische Überseeinseln|Amerikanische Ueberseeinseln
US|USA|United States|Vereinigte Staaten|U.S.|U.S.A.|United States of America|Vereinigte Staaten von Amerika
UY|URY|Uruguay
UZ|UZB|Uzbekistan|Usbekistan
VA|VAT|Vatican City|Holy See (Vatican City State)|Vatikanstadt|Città del Vaticano
VC|VCT|St. Vincent & Grenadines|St. Vincent and Grenadines|Saint Vincent and Grenadines|Saint Vincent and the Grenadines
VC|St. Vincent und die Grenadinen
VE|VEN|Venezuela|Venezuela, Bolivarian Republic of
VG|VGB|British Virgin Islands|Virgin Islands, British|Britische Jungferninseln
VI|VIR|U.S. Virgin Islands|Virgin Islands, U.S.|Amerikanische Jungferninseln
VN|VNM|Vietnam|Viet Nam
VU|VUT|Vanuatu
WF|WLF|Wallis & Futuna|Wallis and Futuna|Wallis und Futuna|Wallis-et-Futuna
WS|WSM|Samoa
XK|Kosovo
YE|YEM|Yemen|Jemen
YT|MYT|Mayotte
ZA|ZAF|South Africa|Südafrika|Suedafrika
ZM|ZMB|Zambia|Sambia
ZW|ZWE|Zimbabwe|Simbabwe
`

// accentTable has words that start with a plain letter, and continue with its accented forms.
const accentTable = `
aàáâãäåāăąǎǟǡǻȁȃȧḁạảấầẩẫậắằẳẵặ bḃḅḇ cçćĉċčḉ dďḋḍḏḑḓđð eèéêëēĕėęěȅȇȩḕḗḙḛḝẹẻẽếềểễệ fḟ
gĝğġģǧǵḡ hĥȟḣḥḧḩḫẖħ iìíîïĩīĭįǐȉȋḭḯỉịı jĵǰ kķǩḱḳḵ lĺļľḷḹḻḽł mḿṁṃ nñńņňǹṅṇṉṋ
oòóôõöōŏőơǒǫǭȍȏȫȭȯȱṍṏṑṓọỏốồổỗộớờởỡợø pṕṗ rŕŗřȑȓṙṛṝṟ sśŝşšșṡṣṥṧṩ tţťțṫṭṯṱẗ
uùúûüũūŭůűųưǔǖǘǚǜȕȗṳṵṷṹṻụủứừửữự vṽṿ wŵẁẃẅẇẉẘ xẋẍ yýÿŷȳẏẙỳỵỷỹ zźżžẑẓẕ
`
